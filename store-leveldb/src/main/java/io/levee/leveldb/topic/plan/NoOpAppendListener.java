package io.levee.leveldb.topic.plan;

import io.levee.leveldb.change.AppendListener;

/** For messages whose positions no caller awaits. */
public enum NoOpAppendListener implements AppendListener {
  INSTANCE;

  @Override
  public void appended(long first, long last) {}

  @Override
  public void repeated(long position) {}
}
