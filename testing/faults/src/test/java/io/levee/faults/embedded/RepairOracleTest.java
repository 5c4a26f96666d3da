package io.levee.faults.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.faults.check.Prefix;
import io.levee.faults.check.Prefix.Bound;
import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.embedded.RepairOracle.Report;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.HistoryCase;
import io.levee.faults.system.Damage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages 1 to 3 are at offsets 100, 200 and 300 of a segment. 3 is deleted at offset 400. */
class RepairOracleTest extends HistoryCase {

  private static final String SEGMENT = "segment-0000000001";
  private static final String TABLE = "000005.sst";
  private static final Report LOSSLESS = new Report(true, 0, true, 0, new LostList(List.of()));

  private final List<Copy> copies = new ArrayList<>();
  private Prefix prefix;

  @BeforeEach
  void sendThreeAndConsumeOne() {
    prefix = new Prefix(history);
    for (int id = 1; id <= 3; id++) {
      commit("SYNC +" + cells(id).get(0), "0 " + name(id) + "=ID:" + id);
      copies.add(record(key(id), name(id), SEGMENT, 100 * id));
    }
    commit("SYNC -" + cells(3).get(0), "0");
    copies.add(new Copy(SEGMENT, 400, 500, key(3), Copy.Type.DELETION, new byte[0]));
  }

  @Test
  void acceptsTheConfirmedContent() {
    flip(350).checkRepair(cells(1, 2), LOSSLESS);
    assertThat(findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "w0.r.1=q/9, ALTERED",
    "w0.r.1=r/1, ALTERED",
    "other=q/1, ALTERED",
    "w0.r.2=q/2, DOUBLED",
    "w0.r.1=lost+found-7/1, ''"
  })
  void judgesBodies(String cell, String finding) {
    flip(0).checkBodies("start", List.of(Cell.parse(cell), cells(2).get(0)));
    assertThat(findings()).isEqualTo(finding);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'destination':'queue://q','lane':0,'sequence':2,'messageId':'ID:2' | ``",
        "'destination':'lost+found-7','lane':0,'sequence':2,'messageId':null | ``",
        "'destination':'q','lane':0,'sequence':1,'lastSequence':2 | ``",
        "'destination':'q','lane':0,'sequence':1,'lastSequence':null | ``",
        "'destination':'q','lane':0,'sequence':1 | UNREPORTED",
        "'destination':'r','lane':0,'sequence':2 | UNREPORTED",
        "'destination':'q','lane':1,'sequence':2 | UNREPORTED",
        "'destination':'q','lane':0,'sequence':2,'messageId':'ID:1' | UNREPORTED",
        "'destination':'q','lane':0,'sequence':3,'lastSequence':null | UNREPORTED",
        "'kind':'DESTINATION','destination':null,'sequence':0 | UNREPORTED"
      })
  void theListMustNameALoss(String line, String finding) {
    flip(250).checkRepair(cells(1), oneLost(line));
    assertThat(findings()).isEqualTo(finding);
  }

  @Test
  void aGeneralWarningCoversAQueueThatLeftNoTrace() {
    LostList list = oneLost("'kind':'DESTINATION','destination':null,'sequence':0").list();
    oracle(Damage.deletion(Path.of(SEGMENT)))
        .checkRepair(cells(), new Report(false, 0, false, 0, list));
    assertThat(findings()).isEmpty();
  }

  @Test
  void findsALossThatIsCalledLossless() {
    flip(250).checkRepair(cells(1), LOSSLESS);
    assertThat(findings()).isEqualTo("UNREPORTED UNREPORTED");
  }

  @Test
  void aCleanUpMustKeepWhatTheRepairSaved() {
    flip(250).checkCleanUp(cells(1), cells(1));
    assertThat(findings()).isEmpty();
    flip(250).checkCleanUp(cells(1), cells());
    assertThat(findings()).isEqualTo("LOST");
  }

  @Test
  void aCleanUpMustFreeAHeldMessageOnlyIfItIsIntact() {
    commit("PREPARE w0.r.x4 -" + cells(2).get(0), "0");
    commit("ROLLBACK w0.r.x4", "0");
    copies.add(record("400000000000000001", "w0.r.x4", SEGMENT, 200));
    List<Cell> repaired = List.of(cells(1).get(0), new Cell("w0.r.x4", Prefix.IN_DOUBT));
    flip(250).checkCleanUp(repaired, cells(1));
    assertThat(findings()).isEmpty();
    copies.add(record(key(2), name(2), TABLE, 0));
    flip(250).checkCleanUp(repaired, cells(1));
    assertThat(findings()).isEqualTo("LOST");
  }

  @Test
  void aBranchWhoseDeletionIsLostHidesItsMessagesAgain() {
    commit("PREPARE w0.r.x4 -" + cells(2).get(0), "0");
    commit("ROLLBACK w0.r.x4", "0");
    copies.add(record("400000000000000001", "w0.r.x4", SEGMENT, 500));
    List<Cell> repaired = List.of(cells(1).get(0), new Cell("w0.r.x4", Prefix.IN_DOUBT));
    assertThat(oracle(damage(TABLE, 0)).destroyed(cells(1, 2), repaired)).isEmpty();
    assertThat(flip(0).destroyed(cells(1, 2), repaired)).containsExactly(name(2));
  }

  @Test
  void aSecondCopyMustBeUsed() {
    copies.add(record(key(2), name(2), TABLE, 0));
    Report report = oneLost("'destination':'q','lane':0,'sequence':2,'messageId':'ID:2'");
    assertThat(flip(250).checkRepair(cells(1), report)).containsExactly(name(2));
    assertThat(findings()).isEqualTo("LOST");
  }

  @Test
  void aBranchAndADelayedMessageMayBeLostOnlyWithARecord() {
    commit("PREPARE w0.r.x4", "0");
    commit("SYNC +w0.r.5@9=later:5", "0");
    copies.add(record("400000000000000001", "w0.r.x4", SEGMENT, 500));
    copies.add(record("2800000007", "w0.r.5@9", SEGMENT, 600));
    Report report = oneLost("'kind':'DELAYED_JOB'");
    assertThat(flip(550).checkRepair(cells(1, 2), report)).containsExactly("w0.r.5@9");
    assertThat(flip(650).checkRepair(cells(1, 2), report)).containsExactly("w0.r.x4");
    assertThat(findings()).isEqualTo("LOST LOST");
  }

  @Test
  void redeliveryNeedsADamagedDeletionAndAReport() {
    Report admitted = new Report(false, 0, true, 1, new LostList(List.of()));
    flip(450).checkRepair(cells(1, 2, 3), admitted);
    assertThat(findings()).isEmpty();
    flip(450).checkRepair(cells(1, 2, 3), LOSSLESS);
    assertThat(findings()).isEqualTo("UNREPORTED");
    flip(50).checkRepair(cells(1, 2, 3), admitted);
    assertThat(findings()).isEqualTo("DOUBLED");
  }

  @Test
  void aCompactedDeletionIsLostOnlyWithIndexData() {
    copies.removeIf(copy -> copy.type() == Copy.Type.DELETION);
    Census census = new Census(copies, false);
    Damage manifest = damage("MANIFEST-000002", 0);
    assertThat(census.isDeletionIntact(name(3), manifest)).isTrue();
    assertThat(new Census(copies, true).isDeletionIntact(name(3), manifest)).isFalse();
    assertThat(census.isDeletionIntact(name(3), damage(TABLE, 0))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"400, false", "600, true"})
  void theDeletionOfAnEarlierBranchWithTheSameKeyProvesNothing(int offset, boolean intact) {
    String key = "400000000000000001";
    copies.add(record(key, "w0.r.x4", SEGMENT, 500));
    copies.add(new Copy(SEGMENT, offset, offset + 100, key, Copy.Type.DELETION, new byte[0]));
    copies.add(new Copy(TABLE, 0, 100, key, Copy.Type.DELETION, new byte[0]));
    assertThat(new Census(copies, false).isDeletionIntact("w0.r.x4", damage(TABLE, 0)))
        .isEqualTo(intact);
  }

  @Test
  void aDamagedStartMustWarnOfWhatItSkips() {
    flip(250).checkDamagedStart("start", cells(1), true);
    assertThat(findings()).isEmpty();
    flip(250).checkDamagedStart("start", cells(1), false);
    assertThat(findings()).isEqualTo("UNREPORTED");
  }

  @Test
  void onlyStoredMessagesCanBeDestroyed() {
    assertThat(flip(0).destroyed(cells(1, 2, 3), cells(1))).containsExactly(name(2));
  }

  @Test
  void aDamagedCopyMayLoseOnlyWithANewWarningAndNeverAlter() {
    assertThat(judge(Finding.LOST, "w0.r.1=", "new")).isEqualTo("reported-loss");
    assertThatThrownBy(() -> judge(Finding.LOST, "w0.r.1=", "usual"))
        .hasMessageContaining("not reported");
    assertThatThrownBy(() -> judge(Finding.ALTERED, "w0.r.1=q/9", "new"))
        .hasMessageContaining("ALTERED");
  }

  @Test
  void aRefusedOpenMayChangeOnlyTheLockAndTheEpoch() {
    Map<String, String> before = Map.of("levee.lock", "1", "levee.epoch.1", "", "LOG", "1");
    Map<String, String> after = Map.of("levee.lock", "2", "levee.epoch.2", "", "LOG", "2");
    assertThatThrownBy(() -> DamagedCopies.requireUnchanged(before, after, ""))
        .hasMessageEndingWith(" [LOG]");
  }

  private String judge(Finding finding, String cell, String warning) {
    List<Prefix.Violation> violations = List.of(new Prefix.Violation(finding, Cell.parse(cell)));
    return new DamagedCopies.Trial(violations, Set.of(warning), false, List.of())
        .judge(prefix, Set.of("usual"), "");
  }

  private void commit(String transaction, String answer) {
    history.write("/w0", "t", Event.WRITE, transaction);
    history.write("/w0", "t", Event.COMMITTED, answer);
  }

  private RepairOracle flip(int offset) {
    return oracle(damage(SEGMENT, offset));
  }

  private RepairOracle oracle(Damage damage) {
    return new RepairOracle(
        history, prefix, prefix.expected(Bound.CONFIRMED), new Census(copies, false), damage);
  }

  private static Damage damage(String file, int offset) {
    return new Damage(Damage.Operation.FLIP, Path.of(file), offset, 1, 0);
  }

  private static Report oneLost(String line) {
    return new Report(false, 1, true, 0, new LostList(List.of(line.replace('\'', '"'))));
  }

  private static List<Cell> cells(int... ids) {
    return IntStream.of(ids).mapToObj(id -> new Cell(name(id), "q/" + id)).toList();
  }

  private static String name(int id) {
    return "w0.r." + id;
  }

  private static String key(int id) {
    return "200000000700%016x".formatted(id);
  }

  private static Copy record(String key, String name, String file, int offset) {
    byte[] marker = Names.marker(name).getBytes(StandardCharsets.UTF_8);
    byte[] value = ByteBuffer.allocate(60).put(24, marker).array();
    return new Copy(file, offset, offset + 100, key, Copy.Type.VALUE, value);
  }
}
