package io.levee.cli.edit;

/** How reports name an edit, such as {@code delete}, {@code Deleted} and {@code from}. */
record Verb(String infinitive, String past, String relation) {

  Verb(String infinitive, String past) {
    this(infinitive, past, "from");
  }
}
