package io.levee.spring.store.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.spring.store.upgrade.InDoubtBranches;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A copy of the recording in which 1.2.0 has left a job and a producer at each step of a commit.
 */
abstract class InDoubtCase {
  static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  @TempDir Path directory;
  Path levee;
  @AutoClose MessageStore store;
  JdbcDataSource h2;

  @BeforeEach
  final void unpack() throws IOException {
    Recording.unpack(Recording.IN_DOUBT, directory);
    levee = directory.resolve("levee");
    store = LevelDbMessageStore.open(levee.resolve("store"), OPTIONS);
    h2 = h2("shop", "shop");
    Recording.relocate(levee, "SHOP", h2.getURL() + "#SHOP", "", "", "0");
  }

  final JdbcDataSource h2(String name, String user) {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:" + directory.resolve(name));
    database.setUser(user);
    return database;
  }

  final void upgrade(DataSource database) {
    InDoubtBranches.end(levee, store.dtx(), Optional.ofNullable(database));
  }

  final void assertRefused(DataSource database, String... words) {
    int branches = store.dtx().list(0, 9).items().size();
    assertThatIllegalStateException()
        .isThrownBy(() -> upgrade(database))
        .withMessageContainingAll(words);
    assertThat(store.dtx().list(0, 9).items()).hasSize(branches);
    assertThat(levee.resolve("transaction-log.old")).doesNotExist();
  }

  final void assertTheStoreHasItsOutcome() {
    assertThat(store.dtx().list(0, 9).items()).isEmpty();
    assertThat(bodies("jobs")).containsExactly("PREPARED");
    assertThat(bodies("placed")).containsExactlyInAnyOrder("DECIDED", "HALF");
    assertThat(levee.toFile().list())
        .containsExactlyInAnyOrder("store", "node-id.old", "transaction-log.old");
  }

  private List<String> bodies(String queue) {
    return store.browse(Destination.queue(queue), PageRequest.first(9)).items().stream()
        .map(message -> store.readBody(message).toUtf8())
        .toList();
  }
}
