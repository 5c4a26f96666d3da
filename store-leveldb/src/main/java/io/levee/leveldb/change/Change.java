package io.levee.leveldb.change;

/**
 * One validated state change. It writes its own keys and applies itself to the image; neither can
 * fail. Values that many changes of a batch share (counters, watermarks, heads) are written once,
 * by {@link Image#writeTouched}.
 */
public interface Change {

  /** Writes the keys of this change. */
  void writeTo(WriteSet out);

  /** Applies this change to the image. */
  void applyTo(Image image);
}
