package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.io.StringReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.antlr.v4.runtime.Token;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The fixture of the statement tests: a session in the database {@code shop/orders} of an empty
 * store, with a manual clock and sequential identities.
 */
abstract class ShellCase {

  final ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));

  LevelDbMessageStore store;
  Shell shell;
  Session session;

  private final MemoryDisk disk = new MemoryDisk();
  private int identities;

  @BeforeEach
  final void begin() {
    open();
    does("DEFINE NAMESPACE shop; USE NAMESPACE shop; DEFINE DATABASE orders; USE DATABASE orders;");
  }

  private void open() {
    StoreOptions options =
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withHousekeepingIntervalMillis(0)
            .withClock(clock);
    store = LevelDbMessageStore.open(MemoryEngine.open(disk), options);
    shell = new Shell(store, clock, () -> "id-" + ++identities);
    session = new Session(shell, true);
  }

  @AfterEach
  final void closeAndCheck() {
    shell.close();
    store.close();
    try (Engine closed = MemoryEngine.open(disk)) {
      assertThat(StoreCheck.faults(closed))
          .as("what the check of the closed store finds")
          .isEmpty();
    }
  }

  /** Opens a new shell on the same data. */
  final void reopen() {
    closeAndCheck();
    open();
    does("USE NAMESPACE shop; USE DATABASE orders;");
  }

  final void pass(Duration time) {
    clock.advance(time);
  }

  /** Runs the store's housekeeping. On a busy machine one call may do only one step. */
  final void keepHouse() {
    for (int steps = 0; steps < 3; steps++) {
      store.runHousekeeping();
    }
  }

  /** Runs statements that must succeed. */
  final void does(String statements) {
    for (List<Token> statement : split(statements)) {
      session.run(statement, warning -> {});
    }
  }

  /** Returns a statement's result with single quotes, or the name of its error. */
  final String says(String statement) {
    return says(session, statement);
  }

  static String says(Session who, String statement) {
    try {
      return who.run(split(statement).get(0), warning -> {}).toString().replace('"', '\'');
    } catch (RuntimeException e) {
      if (!ErrorText.isForPeople(e)) {
        throw e;
      }
      return ErrorText.of(e).replaceFirst(":.*", "");
    }
  }

  /** Returns the positions that a read returns, such as {@code 1 2 3}, and what has lapsed. */
  final String reads(String statement) {
    String answer = says(statement);
    if (!answer.startsWith("{")) {
      return answer;
    }
    List<String> words = new ArrayList<>();
    JsonNode page = Json.written(answer);
    page.get("messages").forEach(message -> words.add(message.get("position").asText()));
    if (page.has("lapsed")) {
      words.add("lapsed " + page.get("lapsed"));
    }
    return String.join(" ", words);
  }

  /** Returns one metric of a topic, such as {@code groups/mailer/lag}; empty if it is absent. */
  final String info(String topic, String figure) {
    List<Token> statement = split("INFO FOR TOPIC " + topic + ";").get(0);
    return session.run(statement, warning -> {}).at("/" + figure).asText();
  }

  private static List<List<Token>> split(String statements) {
    StatementSource source = new StatementSource(new StringReader(statements));
    List<List<Token>> all = new ArrayList<>();
    for (List<Token> next = source.next(); !next.isEmpty(); next = source.next()) {
      all.add(next);
    }
    return all;
  }
}
