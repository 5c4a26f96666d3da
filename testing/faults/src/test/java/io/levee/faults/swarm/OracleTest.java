package io.levee.faults.swarm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.swarm.Findings.Kind;
import io.levee.faults.swarm.Oracle.Exposure;
import io.levee.faults.swarm.Oracle.Report;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages 1 to 3 are at offsets 100, 200 and 300 of a segment. 3 is deleted at offset 400. */
class OracleTest {

  private static final String SEGMENT = "segment-0000000001";
  private static final String TABLE = "000005.sst";
  private static final Report LOSSLESS = new Report(true, 0, true, 0, new LostList(List.of()));

  private final Findings findings = new Findings();
  private final Oracle oracle = new Oracle(findings);
  private final List<Copy> copies = new ArrayList<>();

  @BeforeEach
  void sendThreeAndConsumeOne() {
    for (int id = 1; id <= 3; id++) {
      oracle.began(send(id), List.of());
      oracle.confirmed(send(id), List.of(), List.of("ID:" + id));
      copies.add(entry(id, SEGMENT, 100 * id));
    }
    oracle.began(Workload.receive("q", 1), seen(3));
    oracle.confirmed(Workload.receive("q", 1), seen(3), List.of());
    copies.add(new Copy(SEGMENT, 400, 500, key(3), Copy.Type.DELETION, new byte[0]));
  }

  @Test
  void acceptsTheConfirmedContent() {
    oracle.checkExact("start", seen(1, 2));
    oracle.checkRepair("repair", seen(1, 2), damage(SEGMENT, 350), LOSSLESS);
    assertThat(findings.kinds()).isEmpty();
  }

  @Test
  void findsLossAndRedeliveryWithoutDamage() {
    oracle.checkExact("start", seen(1, 3));
    assertThat(findings.kinds()).containsExactly(Kind.LOST, Kind.RESURRECTED);
  }

  @Test
  void findsADuplicateAndASecondDelivery() {
    oracle.checkExact("start", seen(1, 2, 2));
    assertThat(findings.kinds()).containsExactly(Kind.RESURRECTED);
    findings.kinds().clear();
    oracle.began(Workload.receive("q", 1), seen(3));
    assertThat(findings.kinds()).containsExactly(Kind.RESURRECTED);
  }

  @Test
  void findsWrongBodiesQueuesAndUnknownMessages() {
    long digest = seen(1).get(0).digest();
    for (Seen wrong :
        List.of(new Seen("q", 1, digest + 1), new Seen("r", 1, digest), new Seen("q", -1, 0))) {
      findings.kinds().clear();
      oracle.checkBodies("start", List.of(wrong));
      assertThat(findings.kinds()).containsExactly(Kind.WRONG_BODY);
    }
  }

  @Test
  void unconfirmedWorkMayGoEitherWayUntilAStartSettlesIt() {
    oracle.began(send(4), seen(1));
    oracle.checkExact("start", seen(1, 2));
    oracle.checkExact("start", seen(2, 4));
    assertThat(findings.kinds()).isEmpty();
    oracle.adopt(seen(2, 4));
    oracle.checkExact("start", seen(1, 2));
    assertThat(findings.kinds()).containsExactly(Kind.LOST, Kind.RESURRECTED);
  }

  @Test
  void acceptsTheNamedLossOfADamagedMessage() {
    for (String line :
        List.of(
            "{\"destination\":\"queue://q\",\"lane\":0,\"sequence\":2,\"messageId\":\"ID:2\"}",
            "{\"destination\":\"lost+found-7\",\"lane\":0,\"sequence\":2,\"messageId\":null}",
            "{\"destination\":\"q\",\"lane\":0,\"sequence\":1,\"lastSequence\":2}",
            "{\"destination\":\"q\",\"lane\":0,\"sequence\":1,\"lastSequence\":null}")) {
      oracle.checkRepair("repair", seen(1), damage(SEGMENT, 250), oneLost(line));
    }
    assertThat(findings.kinds()).isEmpty();
  }

  @Test
  void findsALossThatTheListDoesNotName() {
    for (String line :
        List.of(
            "{\"destination\":\"q\",\"lane\":0,\"sequence\":1}",
            "{\"destination\":\"r\",\"lane\":0,\"sequence\":2}",
            "{\"destination\":\"q\",\"lane\":1,\"sequence\":2}",
            "{\"destination\":\"q\",\"lane\":0,\"sequence\":2,\"messageId\":\"ID:1\"}",
            "{\"destination\":\"q\",\"lane\":0,\"sequence\":3,\"lastSequence\":null}")) {
      findings.kinds().clear();
      oracle.checkRepair("repair", seen(1), damage(SEGMENT, 250), oneLost(line));
      assertThat(findings.kinds()).as(line).containsExactly(Kind.UNNAMED_LOSS);
    }
  }

  @Test
  void aGeneralWarningCoversOnlyAQueueThatLeftNoTrace() {
    String line = "{\"kind\":\"DESTINATION\",\"destination\":null,\"sequence\":0}";
    Report report = new Report(false, 0, false, 0, new LostList(List.of(line)));
    FileDamage deletion = new FileDamage(FileDamage.Operation.DELETE, SEGMENT, 0, 500);
    oracle.checkRepair("repair", seen(), new Exposure(new Census(copies), deletion), report);
    assertThat(findings.kinds()).isEmpty();
    oracle.checkRepair("repair", seen(1), damage(SEGMENT, 250), report);
    assertThat(findings.kinds()).containsExactly(Kind.UNNAMED_LOSS);
  }

  @Test
  void findsALossThatIsCalledLossless() {
    oracle.checkRepair("repair", seen(1), damage(SEGMENT, 250), LOSSLESS);
    assertThat(findings.kinds()).containsExactly(Kind.UNREPORTED_LOSS, Kind.UNNAMED_LOSS);
  }

  @Test
  void aSecondCopyMustBeUsed() {
    copies.add(entry(2, TABLE, 0));
    Report report =
        oneLost("{\"destination\":\"q\",\"lane\":0,\"sequence\":2,\"messageId\":\"ID:2\"}");
    assertThat(oracle.checkRepair("repair", seen(1), damage(SEGMENT, 250), report))
        .containsExactly(2);
    assertThat(findings.kinds()).containsExactly(Kind.LOST_INTACT);
  }

  @Test
  void redeliveryNeedsADamagedDeletionAndAReport() {
    Report admitted = new Report(false, 0, true, 1, new LostList(List.of()));
    oracle.checkRepair("repair", seen(1, 2, 3), damage(SEGMENT, 450), admitted);
    assertThat(findings.kinds()).isEmpty();
    oracle.checkRepair("repair", seen(1, 2, 3), damage(SEGMENT, 450), LOSSLESS);
    assertThat(findings.kinds()).containsExactly(Kind.UNREPORTED_REDELIVERY);
    findings.kinds().clear();
    oracle.checkRepair("repair", seen(1, 2, 3), damage(SEGMENT, 50), admitted);
    assertThat(findings.kinds()).containsExactly(Kind.RESURRECTED);
  }

  @Test
  void aCompactedDeletionIsLostOnlyWithIndexData() {
    copies.removeIf(copy -> copy.type() == Copy.Type.DELETION);
    Census census = new Census(copies);
    assertThat(census.isDeletionIntact(3, damage("MANIFEST-000002", 0).damage())).isTrue();
    assertThat(census.isDeletionIntact(3, damage(TABLE, 0).damage())).isFalse();
  }

  @Test
  void aDamagedStartMustWarnOfWhatItSkips() {
    oracle.checkDamagedStart("start", seen(1), damage(SEGMENT, 250), true);
    assertThat(findings.kinds()).isEmpty();
    oracle.checkDamagedStart("start", seen(1), damage(SEGMENT, 250), false);
    assertThat(findings.kinds()).containsExactly(Kind.UNREPORTED_LOSS);
  }

  @Test
  void onlyStoredMessagesCanBeDestroyed() {
    assertThat(oracle.destroyed(seen(1, 2, 3), seen(1))).containsExactly(2);
  }

  @Test
  void theWorstFindingNamesTheOutcome() {
    findings.add(Kind.UNNAMED_LOSS, "first");
    findings.add(Kind.WRONG_BODY, "second");
    assertThatThrownBy(() -> findings.requireNone("plan"))
        .isInstanceOf(BadRoundException.class)
        .hasMessage("plan: WRONG_BODY second; UNNAMED_LOSS first");
  }

  private Exposure damage(String file, int offset) {
    return new Exposure(
        new Census(copies), new FileDamage(FileDamage.Operation.FLIP, file, offset, offset + 1));
  }

  private static Report oneLost(String line) {
    return new Report(false, 1, true, 0, new LostList(List.of(line)));
  }

  private static Transaction send(int id) {
    return new Transaction(List.of(new Transaction.Send("q", id, 50)), List.of());
  }

  private static List<Seen> seen(int... ids) {
    return IntStream.of(ids)
        .mapToObj(id -> new Seen("q", id, Bodies.digest(Bodies.body(id, 50))))
        .toList();
  }

  private static String key(int id) {
    return "200000000700%016x".formatted(id);
  }

  private static Copy entry(int id, String file, int offset) {
    byte[] value = ByteBuffer.allocate(60).put(22, Bodies.marker(id).getBytes(UTF_8)).array();
    return new Copy(file, offset, offset + 100, key(id), Copy.Type.VALUE, value);
  }
}
