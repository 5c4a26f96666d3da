package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who holds the disk, as {@code levee stats} tells it. */
class StatsTest {

  private static final Destination NEWS = Destination.topic("news");

  @TempDir private Path directory;

  @Test
  void theLargestHoldersComeFirst() throws IOException {
    new BranchStore(directory).open(StatsTest::fill);

    assertThat(Levee.run("stats", directory).text())
        .contains(
            """
            Largest disk users  Type             Bytes
            queue://orders      destination         34
            topic://news        destination         14
            topic://news desk   subscription        14
            effects             collection           9
            7:747831:62         branch in doubt      7
            """)
        .contains(
            """
            JMS topic  Messages  Bytes  Enqueued
            news              1     14         1

            Subscription  JMS topic  Pending messages  Pending bytes
            desk          news                      1             14

            Collection  Items  Bytes
            effects         1      9
            """)
        .doesNotContain("Dead-letter channel");
  }

  @Test
  void programsAreToldTheSame() throws IOException {
    new BranchStore(directory).open(StatsTest::fill);

    JsonNode stats = new ObjectMapper().readTree(Levee.run("stats", directory, "--json").text());
    assertThat(stats.at("/holders/0/kind").asText()).isEqualTo("destination");
    assertThat(stats.at("/holders/0/name").asText()).isEqualTo("queue://orders");
    assertThat(stats.at("/holders/0/count").asLong()).isEqualTo(1);
    assertThat(stats.at("/holders/0/bytes").asLong()).isEqualTo(34);
    assertThat(stats.at("/keyBytes/entry").isNumber()).isTrue();
    assertThat(stats.at("/collections/0/name").asText()).isEqualTo("effects");
    assertThat(stats.at("/collections/0/bytes").asLong()).isEqualTo(9);
  }

  private static Void fill(MessageStore store) {
    store.declare(NEWS);
    store.subscriptions().subscribe(NEWS, Bytes.utf8("4:desk"), Bytes.EMPTY, Start.AT_FIRST);
    BranchStore.put(store, BranchStore.ORDERS, BranchStore.message("x".repeat(30)));
    BranchStore.put(store, NEWS, BranchStore.message("0123456789"));
    store.collections().declare("effects");
    StoreTransaction effect = store.begin();
    effect.put("effects", Bytes.utf8("paid"), Bytes.utf8("12345"));
    effect.commit(CommitDurability.SYNC);
    BranchStore.prepare(
        store,
        BranchStore.branch(1),
        work -> work.enqueue(BranchStore.ORDERS, BranchStore.message("new")));
    return null;
  }
}
