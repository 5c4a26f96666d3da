package io.levee.engine;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The {@linkplain Engine#service service} of an engine that sends its batches to other machines.
 * Large values can travel ahead in small batches, and a later batch then only refers to them. One
 * caller at a time may use it.
 */
public interface ValueStaging {

  /** A smaller value is not worth staging. */
  int MIN_VALUE_BYTES = 16 << 10;

  /**
   * Cuts {@code values} into pieces, and has them written. Until {@link #clear}, a batch refers to
   * these pieces wherever its values still contain them. Does nothing if a machine would not
   * understand that.
   *
   * @param values must not change until {@link #clear}
   * @param write commits some pieces, and returns for each the key whose value begins with it.
   *     Those values must not change until {@link #clear}
   */
  void stage(List<byte[]> values, int maxPieceBytes, UnaryOperator<List<byte[]>> write);

  /** Forgets the pieces, so that the caller can delete them. */
  void clear();
}
