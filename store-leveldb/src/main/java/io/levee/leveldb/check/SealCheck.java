package io.levee.leveldb.check;

import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import java.util.Arrays;
import java.util.Optional;

/** Whether every record can be read, is of a known family and has a whole seal. */
final class SealCheck {

  /** Receives the intact records, in key order. */
  interface Visitor {
    void visit(KeyFamily family, byte[] key, byte[] value);
  }

  static final KeyRange EVERYTHING = KeyRange.closedOpen(new byte[] {0}, new byte[] {(byte) 0xFF});

  private final SurvivingRecords records;
  private final CheckFindings findings;

  SealCheck(SurvivingRecords records, CheckFindings findings) {
    this.records = records;
    this.findings = findings;
  }

  void run(Visitor intact) {
    boolean headless =
        records.isMissing(Keys.store(FormatRecord.NAME))
            || records.isMissing(Keys.store(HeadRecord.NAME));
    if (headless && hasAnything()) {
      findings.add("the format or the head record is missing");
    }
    records.scanAll(EVERYTHING, (key, value) -> checkSeal(key, value, intact), this::noteGap);
  }

  /** A process that dies while it makes a store may leave one without a record. */
  private boolean hasAnything() {
    boolean[] any = new boolean[1];
    records.scanAll(
        EVERYTHING,
        (key, value) -> {
          any[0] = true;
          return false;
        },
        (before, behind, reason) -> any[0] = true);
    return any[0];
  }

  private boolean checkSeal(byte[] key, byte[] value, Visitor intact) {
    Optional<KeyFamily> family = KeyFamily.of(key);
    if (family.isEmpty()) {
      findings.add("%s belongs to an unknown key family".formatted(KeyText.key(key)));
    } else if (!Seal.isIntact(key, value)) {
      findings.add("the checksum of %s does not match".formatted(KeyText.key(key)));
      findings.noteDamaged(family.get());
    } else {
      intact.visit(family.get(), key, value);
    }
    return !findings.isFull();
  }

  private void noteGap(byte[] before, byte[] behind, String reason) {
    findings.add(
        "the records between %s and %s are unreadable: %s"
            .formatted(
                before == null ? "the beginning" : KeyText.key(before),
                behind == null ? "the end" : KeyText.key(behind),
                reason));
    Arrays.stream(KeyFamily.values())
        .filter(family -> mayHold(before, behind, family))
        .forEach(findings::noteDamaged);
  }

  private static boolean mayHold(byte[] before, byte[] behind, KeyFamily family) {
    KeyRange keys = Keys.family(family);
    return (before == null || Arrays.compareUnsigned(before, keys.end()) < 0)
        && (behind == null || Arrays.compareUnsigned(behind, keys.first()) > 0);
  }
}
