package io.levee.shell;

/**
 * The name of a topic or collection in a statement.
 *
 * @param ofStore whether it is a name in the store itself, such as one that a program or a broker
 *     created. Otherwise it is relative to the current database
 */
record TableName(String text, boolean ofStore) {}
