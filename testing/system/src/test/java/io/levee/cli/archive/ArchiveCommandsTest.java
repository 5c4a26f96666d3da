package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.BranchStore;
import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.cli.Levee.Result;
import io.levee.cli.console.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code restore}, {@code backup --verify} and {@code stats} with an archive, and the refusals. */
@Tag("slow")
final class ArchiveCommandsTest extends ArchivedStoreCase {

  @Test
  void restoreSaysWhichCommitAndWhichBranches() throws Exception {
    start(live);
    Instant first = step();
    send(ORDERS, "one");
    long afterFirst = store.status().commitNumber();
    step();
    send(ORDERS, "two");
    BranchStore.prepare(
        store, BranchStore.branch(1), tx -> tx.enqueue(ORDERS, BranchStore.message("xa")));
    long newest = archived();

    assertThat(succeed("restore", archive, root.resolve("newest")).text())
        .contains(
            "Commit   " + newest,
            "Time     " + clock.instant(),
            "does not start without one",
            "In doubt 1 XA branch\n    " + BranchStore.branch(1));
    assertThat(browse(root.resolve("newest"), "orders")).containsExactly("one", "two");
    int number = 0;
    for (Object until : List.of(afterFirst, "2026-03-01 13:02:30+01", first.toEpochMilli())) {
      Path directory = root.resolve("restored" + number++);
      JsonNode report = json("restore", archive, directory, "--until", until);
      assertThat(report.get("commitNumber").asLong()).isEqualTo(afterFirst);
      assertThat(report.get("createdAt").asText()).isEqualTo(first.toString());
      assertThat(report.get("inDoubt")).isEmpty();
      assertThat(browse(directory, "orders")).containsExactly("one");
    }
    Path none = root.resolve("none");
    assertThat(fail(Exit.USAGE, "restore", archive, none, "--until", "2026-03-01 12:00:00 CET"))
        .contains("has an offset");
    Levee.Result seconds = Levee.run("restore", archive, none, "--until", first.getEpochSecond());
    assertThat(seconds.status()).isEqualTo(Exit.FAILED);
    assertThat(seconds.err())
        .hasSize(2)
        .first()
        .asString()
        .contains("append 000", first.toString());
    assertThat(succeed("browse", archive, "orders", "--since", "2020-01-01", "--until", "1s").err())
        .anyMatch(line -> line.startsWith("--since 2020-01-01 is 20"))
        .anyMatch(line -> line.startsWith("--until 1s is 20"));
    assertThat(none).doesNotExist();

    Path backup = root.resolve("backup");
    assertThat(json("backup", root.resolve("newest"), backup).fieldNames())
        .toIterable()
        .containsExactly(
            "backup", "storeId", "commitNumber", "createdAt", "bytes", "copiedBytes", "warnings");
    assertThat(fail(Exit.USAGE, "restore", backup, none, "--until", 1)).contains("need an archive");
    assertThat(json("restore", backup, none).get("inDoubt").get(0).asText())
        .isEqualTo(BranchStore.branch(1).toString());
  }

  @Test
  void aGapIsListedAndNeverCrossed() throws Exception {
    start(live);
    send(ORDERS, "before");
    long before = archived();
    startWithoutArchive();
    Instant inGap = step();
    send(ORDERS, "unarchived");
    long base = store.status().commitNumber();
    start(live);
    step();
    send(ORDERS, "after");
    long last = archived();
    store.close();

    assertThat(succeed("backup", "--verify", archive).text())
        .containsSubsequence(
            "is intact", "Restorable", " to " + before + ",", "Gap", "Restorable  commits " + base);
    assertThat(succeed("stats", live).out())
        .contains("Archive   restorable to commit " + last + ", no lag, 1 gap");
    assertThat(json("stats", live).at("/archive/gaps").asInt()).isEqualTo(1);
    assertThat(fail(Exit.FAILED, "restore", archive, root.resolve("new"), "--until", inGap))
        .contains("has a gap", "reached is " + before, "Use --until");
    assertThat(fail(Exit.FAILED, "browse", archive, "orders"))
        .contains("has a gap", "starts at commit " + base, "Use --since and --until");
    assertThat(fail(Exit.FAILED, "browse", archive, "orders", "--removed", "--since", inGap))
        .contains("has a gap");
    assertThat(browse(archive, "orders", "--until", before)).containsExactly("before");
    assertThat(browse(archive, "orders", "--since", base + 1)).containsExactly("after");
    assertThat(browse(archive, "orders", "--since", base))
        .containsExactly("before", "unarchived", "after");
  }

  @Test
  void aDamagedOrMissingFileIsNamed() throws Exception {
    start(live);
    send(ORDERS, "one");
    long intact = archived();
    send(ORDERS, "two");
    archived();
    send(ORDERS, "three");
    archived();
    store.close();
    String name = "%012d-".formatted(intact + 1);
    Path file =
        FileTree.paths(archive).stream()
            .filter(path -> path.getFileName().toString().startsWith(name))
            .findFirst()
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);

    assertRefusedAfter(intact, name);
    Files.delete(file);
    assertRefusedAfter(intact, name);
    assertThat(browse(archive, "orders", "--until", intact)).containsExactly("one");
  }

  private void assertRefusedAfter(long intact, String file) throws IOException {
    Result verified = Levee.run("backup", "--verify", archive, "--json");
    assertThat(verified.status()).isEqualTo(Exit.BAD);
    JsonNode report = new ObjectMapper().readTree(verified.text());
    assertThat(report.get("faults").toString()).contains(file);
    assertThat(report.at("/timelines/0/restorable/0/lastCommit").asLong()).isEqualTo(intact);
    Path target = root.resolve("target");
    assertThat(
            List.of(
                fail(Exit.BAD, "restore", archive, target),
                fail(Exit.FAILED, "export", archive, target)))
        .allSatisfy(line ->
            assertThat(line)
                .contains(file, "reached is " + intact, "--until")
                .doesNotContainIgnoringCase("run 'levee repair'"));
    assertThat(target).doesNotExist();
  }

  @Test
  void aTimelineIsNeverGuessed() throws Exception {
    start(live);
    send(ORDERS, "shared");
    long fork = archived();
    send(ORDERS, "old");
    archived();
    Path restored = root.resolve("restored");
    String old = json("restore", archive, restored, "--until", fork).get("timeline").asText();
    start(restored);
    send(ORDERS, "new");
    long both = archived();

    assertThat(fail(Exit.FAILED, "restore", archive, root.resolve("new"), "--until", both))
        .contains("Several timelines", old, "--timeline ID");
    assertThat(browse(archive, "orders", "--timeline", old)).containsExactly("shared", "old");
    for (Object[] command :
        List.of(
            new Object[] {"restore", archive, root.resolve("new")},
            new Object[] {"export", archive, root.resolve("new")},
            new Object[] {"browse", archive, "orders"})) {
      assertThat(fail(Exit.FAILED, command))
          .contains("in " + live, "in " + restored, "--timeline ID");
    }
    JsonNode listed = json("backup", "--verify", archive).at("/timelines/0");
    Path retirement = Path.of(listed.get("retirementFile").asText());
    assertThat(listed.get("writer").asText()).startsWith("the store in " + live + " on ");
    assertThat(succeed("backup", "--verify", archive).text())
        .containsSubsequence(old, "Writer      the store in " + live, "empty file " + retirement);

    Files.createFile(retirement);
    assertThat(succeed("stats", restored).out())
        .anyMatch(line -> line.matches("Timeline  " + old + " .*" + live + " on .*\\(retired\\)"))
        .anyMatch(
            line -> line.contains("to commit " + both + ", written by the store in " + restored));
    assertThat(json("stats", restored).at("/archive/timelines").findValuesAsText("writer"))
        .hasSize(2)
        .contains(listed.get("writer").asText());
    Result newest = succeed("browse", archive, "orders");
    assertThat(newest.text()).contains("body: shared", "body: new").doesNotContain("body: old");
    assertThat(newest.err())
        .anyMatch(line ->
            line.matches("Timeline " + old + ".* was not read.* --timeline " + old + "\\."));
    assertThat(fail(Exit.FAILED, "browse", archive, "orders", "--since", "2001-01-01T00:00:00Z"))
        .contains("Several timelines", old);
    assertThat(
            succeed("restore", archive, root.resolve("late"), "--until", "2100-01-01T00:00:00Z")
                .err())
        .anyMatch(line -> line.contains("Timeline " + old))
        .anyMatch(line -> line.contains("before 2100-01-01"));
  }

  @Test
  void noCommandWritesIntoAnArchiveOrTakesItForAStore() throws Exception {
    start(live);
    send(ORDERS, "one");
    store.close();
    Path file = Files.writeString(root.resolve("in"), "{\"destination\":\"q\",\"body\":\"b\"}\n");
    Map<String, Path> paths =
        Map.of(
            "ARCHIVE", archive,
            "INSIDE", archive.resolve("inside"),
            "LIVE", live,
            "FILE", file,
            "NEW", root.resolve("new"));
    Map<Path, String> before = FileTree.state(archive);

    for (String line :
        List.of(
            "stats ARCHIVE",
            "check ARCHIVE",
            "xa list ARCHIVE",
            "purge ARCHIVE orders --yes",
            "purge ARCHIVE orders --online --yes",
            "xa commit ARCHIVE --all --yes",
            "convert ARCHIVE --to rocksdb",
            "repair ARCHIVE --to NEW",
            "backup ARCHIVE NEW",
            "resend ARCHIVE --queue orders",
            "import FILE ARCHIVE",
            "import FILE INSIDE",
            "shell INSIDE",
            "broker --directory INSIDE --port 0",
            "backup LIVE ARCHIVE",
            "backup LIVE INSIDE",
            "export LIVE INSIDE",
            "repair LIVE --to INSIDE",
            "restore ARCHIVE INSIDE",
            "browse LIVE orders --save-body INSIDE")) {
      Object[] words =
          Stream.of(line.split(" "))
              .map(word -> paths.containsKey(word) ? paths.get(word) : word)
              .toArray();
      assertThat(fail(Exit.FAILED, words)).as(line).contains(archive + " is an archive");
    }
    assertThat(FileTree.state(archive)).isEqualTo(before);
    assertThat(fail(Exit.USAGE, "browse", live, "orders", "--removed")).contains("need an archive");
    assertThat(fail(Exit.USAGE, "browse", archive, "orders", "--delayed"))
        .contains("needs a store");
  }
}
