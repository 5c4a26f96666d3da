package io.levee.shell;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The shell's own reasons to refuse a statement. */
enum Refusal {
  /** The text is not a valid statement. */
  SYNTAX_ERROR,
  /** The statement exceeds the size limit. */
  STATEMENT_TOO_LARGE,
  /** An option is invalid, or conflicts with another. */
  WRONG_OPTION,
  /** A message of a topic is never changed. */
  TOPIC_IS_APPEND_ONLY,
  /** The deduplication key is not a string, an integer, a UUID or bytes. */
  DEDUPLICATION_KEY,
  /** A member of a group cannot skip the group's work. */
  AFTER_ON_GROUP,
  /** There is no group of that name to change or to drop. */
  NO_SUCH_GROUP,
  /** There is no reader of that name to drop. */
  NO_SUCH_CONSUMER,
  /** There is no such namespace. */
  NO_SUCH_NAMESPACE,
  /** There is no such database, or none is in use. */
  NO_SUCH_DATABASE,
  /** There is no record of that identity. */
  NO_SUCH_RECORD,
  /** The namespace already exists. */
  NAMESPACE_EXISTS,
  /** The database already exists. */
  DATABASE_EXISTS,
  /** The collection already exists. */
  COLLECTION_EXISTS,
  /** The consumer already exists. */
  CONSUMER_EXISTS,
  /** The object to drop still has contents. */
  NOT_EMPTY,
  /** The statement cannot be rolled back, so a transaction cannot contain it. */
  NOT_IN_TRANSACTION,
  /** There is no transaction to end. */
  NO_TRANSACTION,
  /** The transaction was rolled back after an error, or was never ended. */
  TRANSACTION_CANCELLED,
  /** An anonymous session cannot run the statement. */
  SIGN_IN_REQUIRED;

  /** Returns an exception with this reason. */
  ShellException because(String message) {
    return new ShellException(this, message);
  }

  /** Returns the name that users see: {@code TopicExists} for {@code TOPIC_EXISTS}. */
  static String told(Enum<?> error) {
    return Arrays.stream(error.name().split("_"))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }
}
