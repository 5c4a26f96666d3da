package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.keyWithoutId;

import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.damage.SurvivingRecords.GapListener;
import io.levee.leveldb.key.FormatRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import java.util.Arrays;
import java.util.Optional;

/** Checks that every record is readable, belongs to a known family and has an intact seal. */
final class SealCheck implements GapListener {

  /** Receives the intact records, in key order. */
  interface Visitor {
    void visit(KeyFamily family, byte[] key, byte[] value);
  }

  static final KeyRange EVERYTHING = KeyRange.closedOpen(new byte[] {0}, new byte[] {(byte) 0xFF});

  /** The rest of a longer run is one finding, so that a lost segment does not hide other damage. */
  private static final int MAX_NAMED_IN_A_ROW = 10;

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private int unreadableInARow;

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
    records.scanAll(EVERYTHING, (key, value) -> checkSeal(key, value, intact), this);
  }

  /** A crash during the creation of a store can leave it without any record. */
  private boolean hasAnything() {
    boolean[] any = new boolean[1];
    records.scanAll(
        EVERYTHING,
        (key, value) -> {
          any[0] = true;
          return false;
        },
        (before, after, reason) -> any[0] = true);
    return any[0];
  }

  private boolean checkSeal(byte[] key, byte[] value, Visitor intact) {
    unreadableInARow = 0;
    Optional<KeyFamily> family = KeyFamily.of(key);
    if (family.isEmpty()) {
      findings.add("%s belongs to an unknown key family", KeyText.key(key));
    } else if (!Seal.isIntact(key, value)) {
      findings.add("the checksum of %s does not match", key);
      findings.noteDamaged(family.get());
    } else {
      intact.visit(family.get(), key, value);
    }
    return !findings.isFull();
  }

  @Override
  public boolean unreadableValue(byte[] key, String reason) {
    if (++unreadableInARow > MAX_NAMED_IN_A_ROW) {
      return false;
    }
    findings.add("%s is unreadable: %s", key, reason);
    KeyFamily.of(key).ifPresent(findings::noteDamaged);
    return true;
  }

  @Override
  public void gap(byte[] before, byte[] after, String reason) {
    findings.add(
        "the records between %s and %s are unreadable: %s",
        before == null ? "the beginning" : keyWithoutId(before),
        after == null ? "the end" : keyWithoutId(after),
        reason);
    Arrays.stream(KeyFamily.values())
        .filter(family -> mayHold(before, after, family))
        .forEach(findings::noteDamaged);
  }

  private static boolean mayHold(byte[] before, byte[] after, KeyFamily family) {
    KeyRange keys = Keys.family(family);
    return (before == null || Arrays.compareUnsigned(before, keys.end()) < 0)
        && (after == null || Arrays.compareUnsigned(after, keys.first()) > 0);
  }
}
