package io.levee.cli.xa;

import static io.levee.cli.BranchStore.branch;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import io.levee.cli.Main;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Branches that an operator ends. */
final class XaEndTest {

  private static final String CAUTION =
      "This heuristic decision may conflict with the transaction manager's. The store keeps the"
          + " outcome until the branch is forgotten.";

  @TempDir private Path directory;
  private BranchStore branches;

  @BeforeEach
  void prepareThree() throws IOException {
    branches = new BranchStore(directory);
    branches.prepare("a", "b", "c");
  }

  private void assertInDoubt(int count) {
    assertThat(Levee.run("xa", "list", directory).out())
        .filteredOn(line -> line.contains("  in doubt since "))
        .hasSize(count);
  }

  private static void assertRefused(Levee.Result result, int status, String... said) {
    assertThat(result.assertRefused(status, said).out()).isEmpty();
  }

  @Test
  void branchesAreCommittedByTheirNames() throws IOException {
    Levee.Result result =
        Levee.run("xa", "commit", directory, branch(3), branch(1), "--yes").assertDone();

    assertThat(result.err()).containsExactly(CAUTION);
    assertThat(result.out())
        .containsExactly(
            "committed  7:747833:62  1 operation, 772 bytes",
            "committed  7:747831:62  1 operation, 772 bytes",
            "2 branches committed in " + directory);
    assertThat(branches.bodies()).containsExactly("c", "a");
    assertInDoubt(1);
  }

  @Test
  void aBranchIsRolledBackByItsName() throws IOException {
    Levee.Result result = Levee.run("xa", "rollback", directory, branch(2), "--yes").assertDone();

    assertThat(result.err()).containsExactly(CAUTION);
    assertThat(result.out())
        .containsExactly(
            "rolled back  7:747832:62  1 operation, 772 bytes",
            "1 branch rolled back in " + directory);
    assertThat(branches.bodies()).isEmpty();
    assertInDoubt(2);
  }

  @Test
  void theSpaceOfLargeBodiesIsFreeAgainAfterARollback() throws IOException {
    String large = "x".repeat(2 << 20);
    BranchStore many = new BranchStore(directory.resolve("store"));
    many.prepare(large, large, large, large);
    assertThat(segmentBytes(many.directory())).isGreaterThan(8L << 20);

    Levee.run("xa", "rollback", directory, "--all", "--yes");

    assertThat(segmentBytes(many.directory())).as("the rollbacks alone").isLessThan(4 << 10);
  }

  private static long segmentBytes(Path store) throws IOException {
    try (Stream<Path> files = Files.list(store)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("segment-"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  @Test
  void allAreThoseInDoubtAndEachIsTold() throws IOException {
    Levee.run("xa", "rollback", directory, branch(2), "--yes");

    Levee.Result result = Levee.run("xa", "commit", directory, "--all", "--yes");

    assertThat(result.out())
        .containsExactly(
            "committed  7:747831:62  1 operation, 772 bytes",
            "committed  7:747833:62  1 operation, 772 bytes",
            "2 branches committed in " + directory);
    assertThat(branches.bodies()).containsExactly("a", "c");
    Levee.Result again = Levee.run("xa", "commit", directory, "--all", "--yes").assertDone();
    assertThat(again.out()).containsExactly("no in-doubt branches in " + directory);
  }

  @Test
  @Tag("slow")
  void moreThanAPageOfBranchesAreEndedAtOnce() throws IOException {
    branches.open(store -> store.dtx().forceCommit(branch(1), receipt -> {}));
    BranchStore many = new BranchStore(directory.resolve("store"));
    many.prepare("x".repeat(1_001).split(""));

    assertThat(Levee.run("xa", "rollback", directory, "--all", "--yes").lastLine())
        .startsWith("1,001 branches rolled back in ");
    assertThat(Levee.run("xa", "forget", directory, "--all").lastLine())
        .startsWith("1,001 branches forgotten in ");
    assertThat(Levee.run("xa", "list", directory).out()).hasSize(1);
    assertThat(many.bodies()).isEmpty();
  }

  @Test
  void whatAnOperatorEndedIsForgotten() {
    Levee.run("xa", "commit", directory, "--all", "--yes");

    Levee.Result one = Levee.run("xa", "forget", directory, branch(2));
    assertThat(one.err()).isEmpty();
    assertThat(one.out())
        .containsExactly(
            "forgotten  7:747832:62  1 operation, 0 bytes", "1 branch forgotten in " + directory);
    assertThat(Levee.run("xa", "forget", directory, "--all").lastLine())
        .isEqualTo("2 branches forgotten in " + directory);
    Levee.Result none = Levee.run("xa", "forget", directory, "--all").assertDone();
    assertThat(none.out()).containsExactly("no heuristically completed branches in " + directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "rollback"})
  void withoutATerminalTheWordMustBeGiven(String command) {
    Levee.Result result = Levee.run("xa", command, directory, "--all");

    assertRefused(result, Exit.USAGE, "without a terminal. Pass --yes", "may conflict with");
    assertInDoubt(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"show", "commit", "rollback", "forget"})
  void aNameThatIsNoneAndOneThatIsUnknownAreRefused(String command) {
    String[] yes = command.matches("commit|rollback") ? new String[] {"--yes"} : new String[0];

    assertRefused(
        run(yes, "xa", command, directory, "7:74"),
        Exit.USAGE,
        "7:74",
        "printed by 'levee xa list'");
    assertRefused(
        run(yes, "xa", command, directory, "7:xyz:"), Exit.USAGE, "Invalid XA branch id 7:xyz:");
    assertRefused(
        run(yes, "xa", command, directory, branch(9)),
        Exit.FAILED,
        "No branch 7:747839:62 in " + directory,
        "Run 'levee xa list' to see the branches");
    assertInDoubt(3);
  }

  private static Levee.Result run(String[] more, Object... args) {
    List<Object> all = new ArrayList<>(List.of(args));
    all.addAll(List.of(more));
    return Levee.run(all.toArray());
  }

  @Test
  void oneNameThatIsRefusedSparesTheOthers() {
    assertRefused(
        Levee.run("xa", "commit", directory, branch(1), branch(9), "--yes"),
        Exit.FAILED,
        "No branch 7:747839:62");
    Levee.run("xa", "rollback", directory, branch(2), "--yes");
    assertRefused(
        Levee.run("xa", "commit", directory, branch(1), branch(2), "--yes"),
        Exit.FAILED,
        "Branch 7:747832:62 was heuristically rolled back at 20",
        "Forget it");
    assertRefused(
        Levee.run("xa", "forget", directory, branch(2), branch(1)),
        Exit.FAILED,
        "Branch 7:747831:62 is still in doubt. Commit it or roll it back first");
    assertInDoubt(2);
  }

  @Test
  void eitherNamesOrAllAreGiven() {
    assertRefused(
        Levee.run("xa", "commit", directory, "--yes"), Exit.USAGE, "either branch IDs or --all");
    assertRefused(
        Levee.run("xa", "rollback", directory, branch(1), "--all", "--yes"),
        Exit.USAGE,
        "either branch IDs or --all");
    assertRefused(Levee.run("xa", "forget", directory), Exit.USAGE, "either branch IDs or --all");
    assertThat(Levee.run("xa").err()).anyMatch(line -> line.contains("rollback"));
    assertThat(Levee.run("xa").status()).isEqualTo(Exit.USAGE);
    assertInDoubt(3);
  }

  @Test
  void aDamagedBranchEndsTheWorkAndWhatIsDoneIsSaid() throws IOException {
    try (Engine engine = new StorePlace(directory, System.err::println).openEngine()) {
      Batch damage = new Batch();
      damage.put(Keys.prepared(2, 0), new byte[] {1, 2, 3, 4, 5, 6});
      engine.write(damage, Durability.SYNC);
    }

    Levee.Result result = Levee.run("xa", "commit", directory, "--all", "--yes");

    assertThat(result.out()).containsExactly("committed  7:747831:62  1 operation, 772 bytes");
    assertThat(result.err()).hasSize(2);
    assertThat(result.err().get(1))
        .startsWith("levee xa commit: 1 branch committed before this error: ")
        .contains("operation 0 of XA branch 7:747832:62");
    assertThat(result.status()).isEqualTo(Exit.BAD);
    Levee.Result again = Levee.run("xa", "commit", directory, branch(2), "--yes");
    assertThat(again.status()).isEqualTo(Exit.FAILED);
    assertInDoubt(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "show", "commit", "rollback", "forget"})
  void aStoreThatIsMissingOrDamagedOrOpenIsLeftAlone(String command) throws IOException {
    String[] args =
        switch (command) {
          case "list" -> new String[] {};
          case "show", "forget" -> new String[] {branch(1).toString()};
          default -> new String[] {branch(1).toString(), "--yes"};
        };
    Path missing = directory.resolve("missing");
    assertRefused(run(args, "xa", command, missing), Exit.FAILED, "no Levee store in " + missing);
    assertThat(missing).doesNotExist();
    Levee.Result whileOpen = branches.open(store -> run(args, "xa", command, directory));
    if (command.equals("list") || command.equals("show")) {
      assertThat(whileOpen.text()).contains(branch(1).toString());
      assertThat(whileOpen.status()).isEqualTo(Exit.DONE);
    } else {
      assertRefused(whileOpen, Exit.FAILED, directory + " is already open");
    }
    assertInDoubt(3);
    Files.delete(directory.resolve("CURRENT"));
    assertRefused(
        run(args, "xa", command, directory), Exit.FAILED, "CURRENT is missing", "restore a backup");
  }

  @Test
  @Tag("slow")
  void theOutcomeIsNotedInTheLog() throws IOException {
    try (ForkedJvm levee =
        ForkedJvm.start(
            Main.class, "xa", "commit", directory.toString(), branch(1).toString(), "--yes")) {
      assertThat(levee.readAll())
          .anyMatch(line ->
              line.endsWith(
                  "WARN XaCommand - Branch 7:747831:62 committed by an operator:"
                      + " 1 operation, 772 bytes, in "
                      + directory));
      assertThat(levee.exitCode()).isEqualTo(Exit.DONE);
    }
    assertThat(branches.bodies()).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no", ""})
  @Tag("slow")
  void atATerminalTheOperatorIsAsked(String answer) throws IOException {
    try (ForkedJvm levee =
        ForkedJvm.start(
            List.of("-Dlevee.answers=true"),
            Main.class,
            "xa",
            "rollback",
            directory.toString(),
            "--all")) {
      levee.awaitLine(CAUTION);
      levee.sendLine(answer);
      String question =
          "Roll back 3 in-doubt branches in " + directory + "? Type yes to continue: ";
      assertThat(levee.readAll()).anyMatch(line -> line.startsWith(question));
      assertThat(levee.exitCode()).isEqualTo(answer.equals("yes") ? Exit.DONE : Exit.FAILED);
    }
    assertInDoubt(answer.equals("yes") ? 0 : 3);
  }
}
