package io.levee.faults.xa;

/** What a distributed transaction writes down on its way: in the message store, and in the log. */
enum Step {
  PREPARE("prepare"),
  COMMIT("commit"),
  ROLLBACK("rollback"),
  FORGET("forget"),
  LOG_WRITE("write of the coordinator's log"),
  LOG_REMOVAL("removal from the coordinator's log");

  private final String text;

  Step(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
