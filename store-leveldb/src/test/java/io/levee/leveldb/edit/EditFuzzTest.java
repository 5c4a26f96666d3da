package io.levee.leveldb.edit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.testkit.fuzz.Mutations;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A short run of the edits' fuzz target, and regression tests for its findings. */
class EditFuzzTest {

  @Test
  void answersMutatedRequestsAndReadsMutatedResults() {
    Mutations.run(EditFuzzer.seeds(), 200, EditFuzzer::fuzzerTestOneInput);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "000000000003", "0000ffffffff", "000000000001ff", "017fffffff"})
  void aMalformedResultLeavesTheOutcomeUnknown(String hex) {
    assertThatThrownBy(
            () -> EditCodec.readResult(HexFormat.of().parseHex(hex), EditFuzzer.twoEdits()))
        .isInstanceOf(UnknownEditOutcomeException.class)
        .hasMessageContaining("answer is malformed");
  }
}
