package io.levee.spring.store.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.spring.store.upgrade.InDoubtBranches;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("slow")
final class InDoubtBranchesTest extends InDoubtCase {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStartThatDiesAfterEachBranchReachesTheSameOutcome(boolean emptyEntry) throws IOException {
    if (emptyEntry) {
      Files.write(Recording.logEntries(levee).get(0), new byte[0]);
    }
    for (int branch = 0; branch < 4 + 5; branch++) {
      assertThatThrownBy(() ->
              InDoubtBranches.end(
                  levee,
                  dying(DtxStore.class, store.dtx()),
                  Optional.of(dying(DataSource.class, h2))))
          .isInstanceOf(CancellationException.class);
    }
    Files.move(levee.resolve("transaction-log"), levee.resolve("transaction-log.old"));

    assertUpgrades();
  }

  /** Throws after the first call that ends a branch. */
  private static <T> T dying(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            InDoubtBranchesTest.class.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              Object result;
              try {
                result = method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              if (Set.of("execute", "commit", "rollback").contains(method.getName())) {
                throw new CancellationException();
              }
              return Set.of(Connection.class, Statement.class).contains(method.getReturnType())
                  ? dying(method.getReturnType(), result)
                  : result;
            }));
  }

  @Test
  void aCommitThatFailsAndLosesItsBranchStopsTheStart() {
    assertRefused(losingCommits(DataSource.class, h2), "COMMIT TRANSACTION", "may be lost");
  }

  /** Rolls a branch back instead of committing it, and reports a general error. */
  private static <T> T losingCommits(Class<T> type, Object target) {
    return type.cast(
        Proxy.newProxyInstance(
            InDoubtBranchesTest.class.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (method.getName().equals("execute")
                  && arguments[0] instanceof String sql
                  && sql.startsWith("COMMIT")) {
                method.invoke(target, sql.replaceFirst("COMMIT", "ROLLBACK"));
                throw new SQLException("General error", "HY000");
              }
              Object result = method.invoke(target, arguments);
              return Set.of(Connection.class, Statement.class).contains(method.getReturnType())
                  ? losingCommits(method.getReturnType(), result)
                  : result;
            }));
  }

  @Test
  void anotherDatabaseUserOrStoreDecidesNothing() {
    new JdbcTemplate(h2).execute("create user guest password ''");

    assertRefused(null, h2.getURL(), "has no database");
    assertRefused(h2("other", "shop"), h2.getURL(), "earlier database and user");
    assertRefused(h2("shop", "guest"), "as user SHOP", "as user GUEST");
    try (MessageStore other = LevelDbMessageStore.open(directory.resolve("other"), OPTIONS)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> InDoubtBranches.end(levee, other.dtx(), Optional.of(h2)))
          .withMessageContainingAll(store.dtx().storeId().orElseThrow(), "Put that store back");
    }

    assertThat(inDoubt()).hasSize(4);
    assertUpgrades();
  }

  @Test
  void aMissingOrDamagedFileDecidesNothing() throws IOException {
    for (String name : List.of("node-id", "transaction-log")) {
      Path away = Files.move(levee.resolve(name), directory.resolve(name));
      assertRefused(h2, name, "is missing", "Restore it");
      Files.move(away, levee.resolve(name));
    }
    List<Path> entries = Recording.logEntries(levee);
    Path last = entries.get(3);
    byte[] intact = Files.readAllBytes(last);
    for (byte[] damaged :
        List.of(
            Arrays.copyOf(intact, intact.length - 20),
            new byte[intact.length],
            Files.readAllBytes(entries.get(0)))) {
      Files.write(last, damaged);
      assertRefused(h2, last + " is damaged", "levee xa commit");
    }
    Files.write(last, intact);

    assertThat(inDoubt()).hasSize(4);
    assertUpgrades();
  }

  /** The entries that end in 2c and 45 are those whose database branch is still prepared. */
  @Test
  void anEntryThatAKillLeftEmptyCommitsOnlyWhileBothBranchesArePrepared() throws IOException {
    List<Path> entries = Recording.logEntries(levee);
    Files.write(entries.get(0), new byte[0]);
    Files.write(entries.get(1), new byte[0]);

    String refusal = Assertions.catchIllegalStateException(() -> upgrade(h2)).getMessage();
    assertThat(refusal).contains(entries.get(1) + " is damaged", "move the entry away");
    List<String> branches =
        Pattern.compile("131077:\\w+:\\w+")
            .matcher(refusal)
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(branches).hasSize(1);
    store.dtx().forceCommit(BranchId.parse(branches.get(0)), receipt -> {});
    Files.delete(entries.get(1));

    assertUpgrades();
  }

  @Test
  void branchesOfAnotherNodeStay() throws IOException {
    Files.writeString(levee.resolve("node-id"), "493b612042c549f867a2cc0");
    for (Path entry : Recording.logEntries(levee)) {
      Files.delete(entry);
    }

    upgrade(h2);

    assertThat(inDoubt()).hasSize(4);
    assertThat(store.dtx().list(0, 9).items())
        .extracting(BranchInfo::state)
        .hasSize(5)
        .containsOnly(BranchInfo.State.PREPARED);
  }

  private void assertUpgrades() {
    upgrade(h2);
    assertThat(inDoubt()).isEmpty();
    assertThat(new JdbcTemplate(h2).queryForList("select name from events", String.class))
        .containsExactlyInAnyOrder(
            "first run DECIDED", "first run HALF", "producer DECIDED", "producer HALF");
    assertTheStoreHasItsOutcome();
  }

  private List<String> inDoubt() {
    return new JdbcTemplate(h2)
        .queryForList("select transaction_name from information_schema.in_doubt", String.class);
  }
}
