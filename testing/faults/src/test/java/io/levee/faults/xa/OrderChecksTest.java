package io.levee.faults.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.faults.check.Delivery;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Runner;
import io.levee.faults.history.Body;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.history.HistoryCase;
import io.levee.faults.history.Item;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test describes what became of orders, and which findings that must cause. */
class OrderChecksTest extends HistoryCase {

  private static final Item ORDER = Job.orders(1, 1).get(0);

  /** The states are digits: rows, orders left, invoices. */
  @ParameterizedTest
  @CsvSource({
    "COMMITTED, true, 101",
    "ROLLED_BACK, true, 010",
    "UNKNOWN, true, 010 101",
    "UNKNOWN, false, 001 010"
  })
  void aTransactionTakesEffectAsToldAndWholly(Event outcome, boolean hasRow, String expected)
      throws IOException {
    Item row = new Item(Database.ROWS, "t", 1);
    Item invoice = new Item(XaOrders.INVOICES, "t", 1);
    List<String> accepted = new ArrayList<>();
    for (int state = 0; state < 27; state++) {
      try (History history = new History(directory.resolve("state-" + state))) {
        history.end("p", history.begin("p", Event.SEND, List.of(ORDER)), Event.COMMITTED);
        List<Item> effects = hasRow ? List.of(row, invoice) : List.of(invoice);
        OrderTransaction.record(history, "c", "t", Optional.of(ORDER), effects);
        history.end("c", "t", outcome);
        history.consumed("audit", Collections.nCopies(state / 9, row));
        history.consumed("audit", Collections.nCopies(state / 3 % 3, ORDER));
        history.consumed("audit", Collections.nCopies(state % 3, invoice));
        if (new Delivery(history).violations().isEmpty()) {
          accepted.add("" + state / 9 + state / 3 % 3 + state % 3);
        }
      }
    }
    assertThat(accepted).containsExactly(expected.split(" "));
  }

  /** Of the orders 1 to 7, the even ones share the row, and 7 is poison. */
  @ParameterizedTest
  @CsvSource({"6, 3, ''", "6, 2, TORN", "6, 4, TORN", "5, 2, DEAD_LETTERED"})
  void onlyPoisonIsDeadLetteredAndTheSharedRowCountsItsOrders(
      int booked, int updates, String finding) {
    var letters = Job.orders(booked + 1, 7).stream().map(order -> Map.entry(order, "failed"));
    ConsumerOrders.audit(history, letters.toList(), Job.orders(1, booked), updates);
    assertThat(findings()).isEqualTo(finding);
  }

  @ParameterizedTest
  @CsvSource({"10, 30, ''", "11, 11, STALLED", "1, 31, STALLED"})
  void lateJobsAndLingeringBranchesFailARound(int resumed, int recovered, String finding) {
    ConsumerOrders.checkTimes(history, Duration.ofSeconds(resumed), Duration.ofSeconds(recovered));
    assertThat(findings()).isEqualTo(finding);
  }

  @Test
  void aChangedOrShortenedBodyIsFound() {
    byte[] body = Body.of(ORDER, 5_000);
    assertThat(Body.read(body)).isEqualTo(ORDER);
    assertThatThrownBy(() -> Body.read(Arrays.copyOf(body, 4_999))).hasMessageContaining("corrupt");
    body[4_000]++;
    assertThatThrownBy(() -> Body.read(body)).hasMessageContaining("corrupt");
  }

  @Test
  void whatRecoveryLeavesInDoubtIsFound() throws Exception {
    Fault<Database> leave =
        round -> {
          Path series = round.run().directory();
          try (MessageStore store = new StoreFiles(Rig.STORE.storeIn(series)).open()) {
            store.declare(Destination.queue("other"));
            StoreTransaction work = store.begin();
            work.enqueue(Destination.queue("other"), Message.of(Bytes.EMPTY, Bytes.EMPTY));
            store.dtx().prepare(new BranchId(1, Bytes.utf8("left"), Bytes.EMPTY), work);
          }
          try (java.sql.Connection sql = DriverManager.getConnection(round.topology().url())) {
            sql.setAutoCommit(false);
            Database.execute(sql, Database.UPDATE_SHARED);
            Database.execute(sql, "PREPARE COMMIT LEFT_OVER");
            Database.execute(sql, "SHUTDOWN IMMEDIATELY");
          }
          Path log = Files.createDirectory(series.resolve("narayana"));
          Files.writeString(log.resolve("0_1"), "a decision");
          Files.createFile(log.resolve("0_2")); // killed before anything was written
          return Fault.Heal.NONE;
        };
    Campaign<Database> campaign =
        XaCampaigns.crashes().plan((round, faults, random) -> List.of(leave));
    List<Entry> findings = new ArrayList<>();
    Options options = new Options(campaign, List.of("--rounds=1", "--rig=store"));

    new Runner<>(campaign, options, directory, System.out)
        .run(result -> findings.addAll(result.findings()));

    assertThat(findings)
        .extracting(each -> each.subject() + " " + each.detail().replaceFirst("BranchInfo.*", "B"))
        .containsExactly(
            "IN_DOUBT in doubt in the message store: B",
            "IN_DOUBT in doubt in the database: LEFT_OVER",
            "IN_DOUBT in the coordinator's log: 0_1");
  }

  @Test
  void roundsCombineFaultsAndAlsoInjectThemAlone() {
    List<Fault<? super Brokers>> faults =
        List.of(WorkerFault.MANAGER_KILL, WorkerFault.TIMEOUT, BrokerFault.KILL);
    SplittableRandom random = new SplittableRandom(7);
    List<List<String>> rounds =
        IntStream.range(0, 110)
            .mapToObj(n -> WorkerFault.plan(n, faults, random).stream().map(Fault::label).toList())
            .toList();
    List<String> all = rounds.stream().flatMap(List::stream).toList();

    assertThat(Collections.frequency(all, "kill")).isEqualTo(100);
    assertThat(Collections.frequency(all, "manager-kill")).isEqualTo(33);
    assertThat(Collections.frequency(all, "timeout")).isBetween(180, 260);
    assertThat(rounds).extracting(round -> Set.copyOf(round).size()).contains(1, 2, 3);
  }
}
