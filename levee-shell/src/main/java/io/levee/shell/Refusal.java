package io.levee.shell;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Why a statement is refused that the store itself has nothing against. */
enum Refusal {
  /** It is not a statement. */
  SYNTAX_ERROR,
  /** The statement exceeds the size limit. */
  STATEMENT_TOO_LARGE,
  /** It says something that does not go, or does not go together. */
  WRONG_OPTION,
  /** A message of a topic is never changed. */
  TOPIC_IS_APPEND_ONLY,
  /** What a repetition would be recognized by is not a string, an integer, a UUID or bytes. */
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
  /** There is such a namespace. */
  NAMESPACE_EXISTS,
  /** There is such a database. */
  DATABASE_EXISTS,
  /** There is such a collection. */
  COLLECTION_EXISTS,
  /** There is such a consumer. */
  CONSUMER_EXISTS,
  /** It holds something, which has to go first. */
  NOT_EMPTY,
  /** The statement cannot be taken back, and so does not fit into a transaction. */
  NOT_IN_TRANSACTION,
  /** There is no transaction to end. */
  NO_TRANSACTION,
  /** The transaction was given up after an error, or never ended. Nothing of it happened. */
  TRANSACTION_CANCELLED,
  /** Only those who have signed in may do it. */
  SIGN_IN_REQUIRED;

  /** The error of that name. */
  ShellException because(String message) {
    return new ShellException(this, message);
  }

  /** The name of an error as it is told: {@code TOPIC_EXISTS} as {@code TopicExists}. */
  static String told(Enum<?> error) {
    return Arrays.stream(error.name().split("_"))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining());
  }
}
