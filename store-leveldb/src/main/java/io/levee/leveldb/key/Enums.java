package io.levee.leveldb.key;

import io.levee.store.BranchInfo;
import io.levee.store.BranchOperation;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationOptions.Expiry;

/** The on-disk numbers of enum constants. A number is never reused. */
final class Enums {

  private Enums() {}

  static int number(Kind kind) {
    return switch (kind) {
      case QUEUE -> 0;
      case TOPIC -> 1;
      case DEAD_LETTER_CHANNEL -> 2;
    };
  }

  /** Decodes a kind. {@link Seal#read} reports an unknown number as corruption. */
  static Kind kind(int number) {
    return switch (number) {
      case 0 -> Kind.QUEUE;
      case 1 -> Kind.TOPIC;
      case 2 -> Kind.DEAD_LETTER_CHANNEL;
      default -> throw new IllegalArgumentException("unknown destination kind " + number);
    };
  }

  static int number(BranchInfo.State state) {
    return switch (state) {
      case PREPARED -> 0;
      case FORCED_COMMIT -> 1;
      case FORCED_ROLLBACK -> 2;
    };
  }

  /** Decodes a state. {@link Seal#read} reports an unknown number as corruption. */
  static BranchInfo.State branchState(int number) {
    return switch (number) {
      case 0 -> BranchInfo.State.PREPARED;
      case 1 -> BranchInfo.State.FORCED_COMMIT;
      case 2 -> BranchInfo.State.FORCED_ROLLBACK;
      default -> throw new IllegalArgumentException("unknown XA branch state " + number);
    };
  }

  static int number(BranchOperation.Kind kind) {
    return switch (kind) {
      case ENQUEUE -> 0;
      case ACKNOWLEDGE -> 1;
      case MOVE -> 2;
      case DEAD_LETTER -> 3;
      case RESTORE -> 4;
      case SETTLE -> 5;
      case PUT -> 6;
      case DELETE -> 7;
      case EXPECT -> 8;
      case APPEND -> 9;
      case READ -> 10;
      case ACKNOWLEDGE_DELIVERY -> 11;
      case APPEND_LATER -> 12;
      case CANCEL_DELAYED -> 13;
    };
  }

  /** Decodes an operation. {@link Seal#read} reports an unknown number as corruption. */
  static BranchOperation.Kind operation(int number) {
    return switch (number) {
      case 0 -> BranchOperation.Kind.ENQUEUE;
      case 1 -> BranchOperation.Kind.ACKNOWLEDGE;
      case 2 -> BranchOperation.Kind.MOVE;
      case 3 -> BranchOperation.Kind.DEAD_LETTER;
      case 4 -> BranchOperation.Kind.RESTORE;
      case 5 -> BranchOperation.Kind.SETTLE;
      case 6 -> BranchOperation.Kind.PUT;
      case 7 -> BranchOperation.Kind.DELETE;
      case 8 -> BranchOperation.Kind.EXPECT;
      case 9 -> BranchOperation.Kind.APPEND;
      case 10 -> BranchOperation.Kind.READ;
      case 11 -> BranchOperation.Kind.ACKNOWLEDGE_DELIVERY;
      case 12 -> BranchOperation.Kind.APPEND_LATER;
      case 13 -> BranchOperation.Kind.CANCEL_DELAYED;
      default -> throw new IllegalArgumentException("unknown operation kind " + number);
    };
  }

  static int number(Expiry expiry) {
    return switch (expiry) {
      case KEEP -> 0;
      case DISCARD -> 1;
      case DEAD_LETTER -> 2;
    };
  }

  /** Decodes an expiry policy. {@link Seal#read} reports an unknown number as corruption. */
  static Expiry expiry(int number) {
    return switch (number) {
      case 0 -> Expiry.KEEP;
      case 1 -> Expiry.DISCARD;
      case 2 -> Expiry.DEAD_LETTER;
      default -> throw new IllegalArgumentException("unknown expiry policy " + number);
    };
  }
}
