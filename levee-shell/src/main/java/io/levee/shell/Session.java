package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.shell.Catalogue.Kind;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.antlr.v4.runtime.Token;

/** One user's current database and open transaction. Not thread-safe. */
final class Session {

  /** The result of a change, which has more fields after the commit. */
  interface Outcome {
    ObjectNode toJson(boolean committed);
  }

  private final Shell shell;
  private final boolean signedIn;
  private String namespace = "";
  private String database = "";
  private Optional<OpenTransaction> transaction = Optional.empty();

  Session(Shell shell, boolean signedIn) {
    this.shell = shell;
    this.signedIn = signedIn;
  }

  Shell shell() {
    return shell;
  }

  boolean isSignedIn() {
    return signedIn;
  }

  /** Returns the open transaction, if any. Throws if an error has cancelled it. */
  Optional<OpenTransaction> transaction() {
    transaction.ifPresent(Session::requireSound);
    return transaction;
  }

  /** Parses and runs a statement. An error rolls back the open transaction. */
  ObjectNode run(List<Token> tokens, Consumer<String> warnings) {
    try {
      Statement statement = StatementParser.parse(tokens, warnings);
      requireAllowed(statement);
      return statement.run(this);
    } catch (RuntimeException e) {
      failTransaction();
      throw e;
    }
  }

  /** Rolls back the open transaction, if any, and refuses the rest of it. */
  void failTransaction() {
    transaction.filter(open -> !open.isGivenUp()).ifPresent(OpenTransaction::giveUp);
  }

  private void requireAllowed(Statement statement) {
    if (!signedIn && !statement.isForAnyone()) {
      throw signInRequired();
    }
    if (transaction.isPresent() && !statement.fitsIntoTransaction()) {
      throw Refusal.NOT_IN_TRANSACTION.because(
          "This statement cannot run inside a transaction. Run COMMIT or CANCEL first.");
    }
  }

  static ShellException signInRequired() {
    return Refusal.SIGN_IN_REQUIRED.because(
        "This statement requires a signed-in user. Anonymous clients may only append to PUBLIC"
            + " topics, without an identity or DELAY.");
  }

  ObjectNode begin() {
    if (transaction.isPresent()) {
      throw Refusal.NOT_IN_TRANSACTION.because(
          "A transaction is already open. Run COMMIT or CANCEL first.");
    }
    transaction = Optional.of(new OpenTransaction(shell.store().begin()));
    return Json.object().put("transaction", "begun");
  }

  ObjectNode commit() {
    OpenTransaction ended = endTransaction();
    requireSound(ended);
    ended.commit();
    return Json.object().put("transaction", "committed");
  }

  ObjectNode cancel() {
    OpenTransaction ended = endTransaction();
    if (!ended.isGivenUp()) {
      ended.cancel();
    }
    return Json.object().put("transaction", "cancelled");
  }

  private OpenTransaction endTransaction() {
    OpenTransaction ended =
        transaction.orElseThrow(
            () -> Refusal.NO_TRANSACTION.because("No transaction is open. Run BEGIN first."));
    transaction = Optional.empty();
    return ended;
  }

  private static void requireSound(OpenTransaction open) {
    if (open.isGivenUp()) {
      throw Refusal.TRANSACTION_CANCELLED.because(
          "The transaction was rolled back after an earlier error.");
    }
  }

  /**
   * Applies a change in the open transaction, or else in one of its own, which is retried if it
   * conflicts with another writer.
   */
  ObjectNode change(Function<StoreTransaction, Outcome> work) {
    return transaction()
        .map(open -> work.apply(open.work()).toJson(false))
        .orElseGet(() -> shell.store().transact(work).toJson(true));
  }

  ObjectNode useNamespace(String name) {
    if (!shell.catalogue().contains(Kind.NAMESPACE, name)) {
      throw Refusal.NO_SUCH_NAMESPACE.because(
          "Namespace %s does not exist. Run DEFINE NAMESPACE first.".formatted(name));
    }
    namespace = name;
    database = "";
    return Json.object().put("using", namespace);
  }

  ObjectNode useDatabase(String name) {
    String full = inNamespace(name);
    if (!shell.catalogue().contains(Kind.DATABASE, full)) {
      throw Refusal.NO_SUCH_DATABASE.because(
          "Database %s does not exist. Run DEFINE DATABASE first.".formatted(full));
    }
    database = name;
    return Json.object().put("using", full);
  }

  /** Returns the full name of a database in the current namespace. */
  String inNamespace(String name) {
    if (namespace.isEmpty()) {
      throw Refusal.NO_SUCH_NAMESPACE.because("No namespace is selected. Run USE NAMESPACE first.");
    }
    return namespace + "/" + name;
  }

  /** Returns the full name of an object in the current database. */
  String inDatabase(String name) {
    if (database.isEmpty()) {
      throw Refusal.NO_SUCH_DATABASE.because("No database is selected. Run USE DATABASE first.");
    }
    return inNamespace(database) + "/" + name;
  }

  /** Returns the name that a topic or collection has in the store. */
  String nameOf(TableName table) {
    return table.ofStore() ? table.text() : inDatabase(table.text());
  }

  /** Converts a name in the store to the name that statements use. */
  String shortName(String name) {
    String here = isInDatabase() ? inDatabase("") : "";
    return name.startsWith(here) ? name.substring(here.length()) : name;
  }

  Topic topic(TableName topic) {
    return shell.store().topics().get(nameOf(topic));
  }

  boolean isInDatabase() {
    return !database.isEmpty();
  }

  boolean isInTransaction() {
    return transaction.isPresent();
  }

  /** Returns the current namespace and database, for display. */
  String location() {
    return isInDatabase() ? inNamespace(database) : namespace;
  }

  /**
   * Ends the session.
   *
   * @throws ShellException {@code TRANSACTION_CANCELLED} when a transaction was not ended
   */
  void close() {
    if (transaction.isPresent()) {
      cancel();
      throw Refusal.TRANSACTION_CANCELLED.because(
          "The session ended without COMMIT, so the open transaction was rolled back.");
    }
  }
}
