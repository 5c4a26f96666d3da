package io.levee.cli.edit;

/** How reports name an edit, such as {@code delete} and {@code Deleted}. */
record Verb(String infinitive, String past) {}
