package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterCase;
import io.levee.activemq.AdapterInternals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.activemq.command.ConnectionId;
import org.junit.jupiter.api.Test;

final class FenceTableTest extends AdapterCase {
  private static final int CAPACITY = 20;

  @Test
  void aFenceSurvivesARestartUntilItIsDeleted() throws Exception {
    assertThat(table(Set.of()).read(connection(1))).isEmpty();
    table(Set.of()).write(connection(1), 1L << 32);
    started.restart();
    FenceTable table = table(Set.of());
    assertThat(table.read(connection(1))).hasValue(1L << 32);
    table.deleteAsync(connection(1)).join();
    assertThat(table.read(connection(1))).isEmpty();
  }

  @Test
  void aTableWithRoomEvictsNothing() throws Exception {
    FenceTable table = table(Set.of());
    fill(table, CAPACITY - 1);
    table.makeRoom();
    assertThat(missing(table, CAPACITY - 1)).isEmpty();
  }

  @Test
  void aFullTableEvictsTheOldestFencesOfDisconnectedClients() throws Exception {
    FenceTable table = table(Set.of(connection(1)));
    fill(table, CAPACITY);
    table.write(connection(2), 7);
    table.makeRoom();
    assertThat(missing(table, CAPACITY)).containsExactly(3, 4);
  }

  private FenceTable table(Set<ConnectionId> connected) {
    return new FenceTable(
        AdapterInternals.handle(started.adapter()), CAPACITY, connected::contains);
  }

  /** Writes each fence in a millisecond of its own. */
  private static void fill(FenceTable table, int count) throws IOException {
    for (int number = 1; number <= count; number++) {
      table.write(connection(number), number);
      long written = System.currentTimeMillis();
      while (System.currentTimeMillis() == written) {
        Thread.onSpinWait();
      }
    }
  }

  private static List<Integer> missing(FenceTable table, int count) throws IOException {
    List<Integer> missing = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      if (table.read(connection(number)).isEmpty()) {
        missing.add(number);
      }
    }
    return missing;
  }

  private static ConnectionId connection(int number) {
    return new ConnectionId("ID:client-" + number);
  }
}
