package io.levee.faults.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.swarm.FileDamage.Operation;
import io.levee.faults.swarm.Oracle.Exposure;
import io.levee.faults.swarm.RawFiles.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The oracle's parser against the files of a real store. */
class RawFilesTest {

  private static final int MESSAGES = 60;

  @TempDir Path directory;

  @Test
  void findsEveryMessageAndKnowsWhatDamageTouches() throws IOException {
    Path store = fill(256);
    Census census = new Census(RawFiles.parse(store).copies());
    assertThat(ids()).allMatch(id -> census.isComplete(id, copy -> true));
    assertThat(census.position(7)).contains(new Census.Position(1, 0, 8));

    Copy chunk =
        census.copiesOf(41).stream()
            .filter(copy -> copy.key().startsWith("21") && Kind.SEGMENT.matches(copy.file()))
            .findFirst()
            .orElseThrow();
    Exposure exposure =
        new Exposure(
            census, new FileDamage(Operation.ZERO, chunk.file(), chunk.start(), chunk.end()));
    assertThat(ids().stream().filter(id -> !exposure.isIntact(id))).containsExactly(41);
  }

  @Test
  void readsTheIndexLogAndCompressedTables() throws IOException {
    Path store = fill(1 << 20);
    new EmbeddedFrontEnd(store, settings(1 << 20), false).close();
    Census census = new Census(RawFiles.parse(store).copies());
    assertThat(ids())
        .allMatch(id -> census.isComplete(id, copy -> !Kind.SEGMENT.matches(copy.file())));
    assertThat(census.copiesOf(40))
        .anyMatch(copy -> copy.end() - copy.start() < copy.value().length);
  }

  @Test
  void mimicHasTheChecksumOfOneOtherWrongByte() throws IOException {
    byte[] bytes = Bodies.body(1, 100);
    Files.write(directory.resolve("file"), bytes);
    new FileDamage(Operation.MIMIC, "file", 10, 14).applyTo(directory, new SplittableRandom(1));
    byte[] damaged = Files.readAllBytes(directory.resolve("file"));
    damaged[14] ^= 1;
    assertThat(crc32c(damaged)).isEqualTo(crc32c(bytes));
    assertThat(Bodies.digest(damaged)).isNotEqualTo(Bodies.digest(bytes));
  }

  private static long crc32c(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return crc.getValue();
  }

  private static List<Integer> ids() {
    return IntStream.range(0, MESSAGES).boxed().toList();
  }

  private static Settings settings(int logValueBytes) {
    return new Settings(false, "rocksdb", 64 << 10, 1024, 4096, logValueBytes, 0, true);
  }

  private Path fill(int logValueBytes) {
    Path store = directory.resolve("store");
    EmbeddedFrontEnd frontEnd = new EmbeddedFrontEnd(store, settings(logValueBytes), false);
    List<Seen> received = new ArrayList<>();
    for (int id : ids()) {
      Transaction.Send send = new Transaction.Send("q", id, 150 * id);
      frontEnd.commit(new Transaction(List.of(send), List.of()), received::add);
    }
    frontEnd.close();
    return store;
  }
}
