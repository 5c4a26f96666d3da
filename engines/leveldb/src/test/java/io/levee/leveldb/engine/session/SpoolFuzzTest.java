package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SpoolAnswerFuzzer.page;
import static io.levee.leveldb.engine.session.SpoolAnswerFuzzer.partWith;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.backup.PieceId;
import io.levee.testkit.fuzz.Mutations;
import java.io.DataInputStream;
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

    assertThat(firstPieceFor("\n".repeat(Spool.MAX_KNOWN_PIECES - 1) + name)).isEmpty();
    assertThat(firstPieceFor("\n".repeat(Spool.MAX_KNOWN_PIECES) + name)).isNotEmpty();
  }

  /** Returns the bytes that a store sends of its first piece. */
  private static byte[] firstPieceFor(String known) throws IOException {
    byte[] request = (SpoolRequestFuzzer.BACKUP + known).getBytes(ISO_8859_1);
    DataInputStream in = SpoolRequestFuzzer.lastAnswerTo(request, SpoolRequestFuzzer.NEXT_PIECES);
    in.skipNBytes(2);
    assertThat(new PieceId(in.readUTF(), in.readInt()))
        .isEqualTo(SpoolRequestFuzzer.firstPiece().id());
    return SessionFrame.readBytes(in);
  }

  @Test
  void aClientRejectsAMalformedOrWithheldPiece() throws IOException {
    byte[] piece = SpoolRequestFuzzer.firstPiece().bytes();

    assertThat(SpoolAnswerFuzzer.readSnapshot(partWith(piece, true))).isEmpty();
    assertDamaged(SpoolAnswerFuzzer.readSnapshot(partWith(piece, false)));
    assertDamaged(SpoolAnswerFuzzer.readSnapshot(partWith(new byte[] {-1, -1, -1, -4}, true)));
  }

  @Test
  void aClientRecognisesTheStoreOfAnotherRelease() throws IOException {
    byte[] beginOfABackup = {'B', 0, 0, 0, 0, 0, 0, 0, 0};

    assertThat(SpoolAnswerFuzzer.open(beginOfABackup).orElseThrow())
        .hasMessageContaining("runs another release");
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
