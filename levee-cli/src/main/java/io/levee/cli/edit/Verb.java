package io.levee.cli.edit;

/** How reports name an edit, such as {@code delete}, {@code Deleted} and {@code from}. */
record Verb(String infinitive, String past, String relation) {

  static final Verb DELETE = new Verb("delete", "Deleted");

  Verb(String infinitive, String past) {
    this(infinitive, past, "from");
  }
}
