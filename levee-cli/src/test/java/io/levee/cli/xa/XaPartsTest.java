package io.levee.cli.xa;

import static io.levee.cli.BranchStore.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.activemq.schema.BranchParts;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No command splits a transaction that was prepared in parts. */
final class XaPartsTest {

  private static final BranchId OWNER = BranchStore.branch(1);
  private static final List<String> ALL = List.of("a", "b", "c");

  @TempDir private Path directory;

  /** Prepares three parts, hands their decision to {@code then}, and returns their IDs. */
  private List<BranchId> prepareParts(BiConsumer<MessageStore, StoreTransaction> then)
      throws IOException {
    return new BranchStore(directory)
        .open(store -> {
          BranchParts parts = BranchParts.of(store, OWNER);
          StoreTransaction decision = parts.begin();
          for (String body : ALL) {
            StoreTransaction part = store.begin();
            part.enqueue(ORDERS, BranchStore.message(body));
            parts.add(part);
          }
          List<BranchId> ids = ids(store);
          then.accept(store, decision);
          return ids;
        });
  }

  private List<BranchId> prepareOwner() throws IOException {
    return prepareParts((store, decision) -> store.dtx().prepare(OWNER, decision));
  }

  private static List<BranchId> ids(MessageStore store) {
    return store.dtx().list(0, 10).items().stream().map(BranchInfo::id).toList();
  }

  private void assertLeft(List<String> bodies, BranchId... branches) throws IOException {
    assertThat(new BranchStore(directory).bodies()).isEqualTo(bodies);
    assertThat(new BranchStore(directory).open(XaPartsTest::ids)).containsExactly(branches);
  }

  @Test
  void rollbackOfAllCompletesACommittedTransaction() throws IOException {
    prepareParts((store, decision) -> {
      decision.commit();
      store.dtx().commit(ids(store).get(0));
    });

    Levee.Result result = Levee.run("xa", "rollback", directory, "--all", "--yes");

    assertLeft(ALL);
    assertThat(result.err()).singleElement().asString().startsWith("Completed 2 parts");
  }

  @Test
  void commitOfAllRollsBackAnUndecidedTransaction() throws IOException {
    prepareParts((store, decision) -> {});

    Levee.run("xa", "commit", directory, "--all", "--yes");

    assertLeft(List.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "rollback"})
  void thePartsFollowTheirOwnerAndAreRefusedByName(String command) throws IOException {
    BranchId part = prepareOwner().get(1);

    Levee.run("xa", command, directory, OWNER, part, "--yes")
        .assertRefused(Exit.FAILED, "part 2 of branch " + OWNER);
    Levee.run("xa", command, directory, OWNER, "--yes");

    assertLeft(command.equals("commit") ? ALL : List.of(), OWNER);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1, its part 1 is lost",
    "1, 2, its part 2 is lost",
    "2, 3, its part 3 is lost",
    "1, 3, its part 2 is lost",
    "0, 3, all its parts"
  })
  void anOwnerThatHasLostPartsCanOnlyRollBack(int from, int until, String said, @TempDir Path other)
      throws IOException {
    prepareParts((store, decision) -> {
      store.dtx().prepare(OWNER, decision);
      ids(store).subList(from, until).forEach(store.dtx()::rollback);
    });

    Levee.run("xa", "commit", directory, "--all", "--yes").assertRefused(Exit.FAILED, said);
    Levee.run("export", directory, other.resolve("all.jsonl"), "--in-doubt", "commit")
        .assertRefused(Exit.FAILED, said);
    Levee.run("xa", "rollback", directory, "--all", "--yes");

    assertLeft(List.of(), OWNER);
  }

  @Test
  void aRolledBackPartIsRememberedWhileItsOwnerIsInDoubt() throws IOException {
    prepareParts((store, decision) -> {
      store.dtx().prepare(OWNER, decision);
      store.dtx().forceRollback(ids(store).get(2));
    });

    Levee.run("xa", "forget", directory, "--all");

    Levee.run("xa", "commit", directory, OWNER, "--yes")
        .assertRefused(Exit.FAILED, "its part 3 is lost");
  }

  @Test
  void listAndShowLabelTheParts() throws IOException {
    prepareOwner();

    List<String> lines = Levee.run("xa", "list", directory).out();
    JsonNode list = Levee.run("xa", "list", directory, "--json").json();
    JsonNode shown = Levee.run("xa", "show", directory, OWNER, "--json").json();

    assertThat(lines.get(1)).endsWith(", part 2 of branch " + OWNER);
    assertThat(lines.get(3)).endsWith(", plus 3 parts");
    assertThat(list.at("/1/part").asInt()).isEqualTo(2);
    assertThat(list.at("/1/owner").asText()).isEqualTo(OWNER.toString());
    assertThat(list.at("/3/parts").asInt()).isEqualTo(3);
    assertThat(shown.at("/operations/5/part").asInt()).isEqualTo(3);
    assertThat(Levee.run("xa", "show", directory, OWNER).out())
        .filteredOn(line -> line.contains("enqueue queue://orders"))
        .hasSize(3);
  }
}
