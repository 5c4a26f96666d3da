package io.levee.leveldb.tools.repair.context;

import io.levee.engine.KeyRange;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.repair.context.LossLedger.Gap;
import io.levee.leveldb.tools.repair.context.LossLedger.Loss;
import io.levee.leveldb.tools.repair.context.LossLedger.Single;
import io.levee.store.LostMessage;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Turns the ledger into the lines for one lane, log topic, collection or branch. The ledger holds
 * candidates. The stored count decides whether all of them are lost, or none, or an unknown part.
 */
public final class LossListing {

  private static final String NO_RECORDS = "the records in this range are missing";
  private static final String UNLOCATED = "records are missing, and their positions are unknown";

  /**
   * What the stored count says.
   *
   * @param missing the count minus the saved records
   * @param doubtful the saved records that may have come back; each can hide a lost one
   */
  public record Count(long missing, long doubtful) {}

  private final Rebuild rebuild;
  private final Entry entry;
  private final OptionalInt lane;
  private Function<byte[], String> positionOfKey;

  /** Whether the count allows for more losses than the certain ones. */
  private boolean unexplained;

  private LongFunction<String> positionOfSequence = Long::toString;

  public LossListing(Rebuild rebuild, Entry entry, OptionalInt lane) {
    this.rebuild = rebuild;
    this.entry = entry;
    this.lane = lane;
    this.positionOfKey = key -> positionOfSequence.apply(sequenceOf(key).orElseThrow());
  }

  /** Whether the outcome allows for any loss. */
  public static boolean isNeeded(Entry entry) {
    return entry.lost() > 0 || !entry.exact();
  }

  public LossListing withLaneInPositions() {
    positionOfSequence = sequence -> lane.getAsInt() + "/" + sequence;
    return this;
  }

  public LossListing withDueTimesInPositions() {
    return withPositions(key -> Keys.dueOf(key).atMillis() + "/" + Keys.dueOf(key).number());
  }

  public LossListing withPositions(Function<byte[], String> positions) {
    positionOfKey = positions;
    return this;
  }

  /** Lists the losses in {@code keys}. Returns false if the count shows that there are others. */
  public boolean list(KeyRange keys, Optional<Count> count) {
    long[] certain = {0};
    long[] possible = {0};
    walk(
        keys,
        line -> {
          certain[0] += line.certain() ? 1 : 0;
          long sum = possible[0] + (line.certain() ? 0 : size(line));
          possible[0] = sum < 0 ? Long.MAX_VALUE : sum;
        });
    long missing = count.map(known -> known.missing() - certain[0]).orElse(0L);
    long doubtful = count.map(Count::doubtful).orElse(0L);
    unexplained = count.isEmpty() || missing + doubtful > 0;
    boolean consecutive = entry.kind() == Kind.DESTINATION || entry.kind() == Kind.LOG_TOPIC;
    boolean allLost = consecutive && count.isPresent() && doubtful == 0 && missing == possible[0];
    walk(
        keys,
        line -> {
          if (line.certain() || (unexplained && !allLost)) {
            lose(line);
          } else if (unexplained) {
            listEach(line);
          }
        });
    return missing <= possible[0];
  }

  /**
   * Lists the losses in a range whose keys are not consecutive, so that a missing one leaves no
   * gap.
   */
  public void listSparse(KeyRange keys, Optional<Count> count) {
    boolean complete = list(keys, count);
    if (!complete || (unexplained && rebuild.source().isUncertain(keys))) {
      listUnlocated(entry.kind() == Kind.COLLECTION ? OptionalLong.empty() : OptionalLong.of(1));
    }
  }

  /** Adds a range from {@code first} on, for losses that cannot be narrowed down. */
  public void listUnlocated(OptionalLong first) {
    lose(
        line(
            first,
            OptionalLong.empty(),
            Optional.empty(),
            new Single(false, UNLOCATED, Optional.empty())));
  }

  /** Adds a loss that has no position. */
  public void listOther(String reason) {
    lose(
        line(
            OptionalLong.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            new Single(true, reason, Optional.empty())));
  }

  private void lose(LostMessage line) {
    rebuild.report().lose(line);
  }

  private static long size(LostMessage range) {
    if (range.sequence().isEmpty()) {
      return 1;
    }
    return range.lastSequence().orElse(Long.MAX_VALUE) - range.sequence().getAsLong() + 1;
  }

  private void listEach(LostMessage range) {
    String reason = range.reason().equals(NO_RECORDS) ? LossLedger.MISSING : range.reason();
    for (long at = range.sequence().getAsLong(); at <= range.lastSequence().getAsLong(); at++) {
      lose(
          line(
              OptionalLong.of(at),
              OptionalLong.empty(),
              Optional.of(positionOfSequence.apply(at)),
              new Single(true, reason, range.messageId())));
    }
  }

  /** Visits the candidates in order, with the single ones cut out of the gaps. */
  private void walk(KeyRange keys, Consumer<LostMessage> visitor) {
    Walk walk = new Walk(visitor);
    rebuild.ledger().forEach(keys, walk::visit);
    walk.gapThrough(Long.MAX_VALUE);
  }

  private final class Walk {

    private final Consumer<LostMessage> visitor;
    private long gapFirst = 1;
    private long gapLast;

    Walk(Consumer<LostMessage> visitor) {
      this.visitor = visitor;
    }

    void visit(byte[] key, Loss loss) {
      OptionalLong sequence = sequenceOf(key);
      sequence.ifPresent(at -> gapThrough(at - 1));
      if (loss instanceof Single single) {
        OptionalLong last = single.certain() ? OptionalLong.empty() : sequence;
        visitor.accept(line(sequence, last, Optional.of(positionOfKey.apply(key)), single));
        gapFirst = Math.max(gapFirst, sequence.orElse(0) + 1);
      } else if (loss instanceof Gap gap) {
        gapFirst = sequence.orElseThrow();
        gapLast = gap.last();
      }
    }

    void gapThrough(long limit) {
      long last = Math.min(gapLast, limit);
      if (gapFirst <= last) {
        visitor.accept(
            line(
                OptionalLong.of(gapFirst),
                last == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(last),
                gapFirst == last ? Optional.of(positionOfSequence.apply(last)) : Optional.empty(),
                new Single(false, NO_RECORDS, Optional.empty())));
      }
    }
  }

  private LostMessage line(
      OptionalLong sequence, OptionalLong last, Optional<String> position, Single what) {
    return new LostMessage(
        entry.kind(),
        Optional.of(entry.name()),
        lane,
        sequence,
        last,
        position,
        what.id(),
        what.certain(),
        what.reason());
  }

  private static OptionalLong sequenceOf(byte[] key) {
    return switch (KeyFamily.of(key).orElseThrow()) {
      case ENTRY -> OptionalLong.of(Keys.sequenceOf(key));
      case MESSAGE_PACK -> OptionalLong.of(Keys.lastOfPack(key));
      case DELAYED, DELAYED_ENTRY -> OptionalLong.of(Keys.dueOf(key).number());
      case PREPARED, HOLD, PROMISE -> OptionalLong.of(Keys.ordinalOfOperation(key));
      default -> OptionalLong.empty();
    };
  }
}
