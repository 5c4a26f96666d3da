package io.levee.leveldb.engine.backup;

import static io.levee.leveldb.engine.backup.SpoolAnswerFuzzer.page;
import static io.levee.leveldb.engine.backup.SpoolAnswerFuzzer.partWith;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.EngineException;
import io.levee.leveldb.fuzz.Mutations;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A short run of the spool's fuzz targets, and regression tests for bad files. */
class SpoolFuzzTest {

  @Test
  void servesOrRefusesMutatedRequests() {
    Mutations.run(SpoolRequestFuzzer.seeds(), 50, SpoolRequestFuzzer::fuzzerTestOneInput);
  }

  @Test
  void readsOrRejectsMutatedAnswers() {
    Mutations.run(SpoolAnswerFuzzer.seeds(), 30, SpoolAnswerFuzzer::fuzzerTestOneInput);
  }

  @Test
  void aStoreKeepsOnlyALimitedNumberOfARequestsLines() throws IOException {
    String name = SpoolRequestFuzzer.firstPiece().name();

    assertThat(pieceFrameFor("\n".repeat(Spool.MAX_KNOWN_PIECES - 1) + name))
        .isEqualTo(Spool.UNCHANGED);
    assertThat(pieceFrameFor("\n".repeat(Spool.MAX_KNOWN_PIECES) + name)).isEqualTo(Spool.CHANGED);
  }

  /** Returns the kind of the frame that follows the first one. */
  private static byte pieceFrameFor(String request) throws IOException {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    SpoolRequestFuzzer.answerTo(request.getBytes(ISO_8859_1)).forEach(frames::writeBytes);
    return frames.toByteArray()[1 + Long.BYTES];
  }

  @Test
  void aClientRejectsAMalformedOrWithheldPiece() throws IOException {
    byte[] piece = SpoolRequestFuzzer.firstPiece().bytes();

    assertThat(SpoolAnswerFuzzer.readSnapshot(partWith(Spool.CHANGED, piece))).isEmpty();
    assertDamaged(SpoolAnswerFuzzer.readSnapshot(partWith(Spool.UNCHANGED, piece)));
    assertDamaged(
        SpoolAnswerFuzzer.readSnapshot(partWith(Spool.CHANGED, new byte[] {-1, -1, -1, -4})));
  }

  @Test
  void aClientRejectsAPageThatIsOutOfOrder() throws IOException {
    assertThat(SpoolAnswerFuzzer.scan(page(9, 1, 2))).isEmpty();
    for (byte[] page : List.of(page(1), page(0), page(9, 2, 2), page(9, 0), page(9, 9))) {
      assertDamaged(SpoolAnswerFuzzer.scan(page));
    }
  }

  private static void assertDamaged(Optional<EngineException> error) {
    assertThat(error.orElseThrow()).hasMessageContaining("answer is damaged");
  }
}
