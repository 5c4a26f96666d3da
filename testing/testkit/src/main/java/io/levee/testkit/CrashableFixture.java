package io.levee.testkit;

/** A fixture that can inject failures, to test what a store recovers when it is reopened. */
public interface CrashableFixture extends StoreFixture {

  /**
   * Makes the next write of the open store fail with an unknown outcome.
   *
   * @param afterApplying whether the write is applied before it fails
   */
  void failNextWrite(boolean afterApplying);

  /** Cancels {@link #failNextWrite}, unless the write has already failed. */
  void failNoWrite();

  /**
   * Simulates a power cut, if the fixture supports it. Writes since the last sync are lost, and the
   * open store can only be closed.
   *
   * @return whether the power was cut
   */
  boolean cutPower();
}
