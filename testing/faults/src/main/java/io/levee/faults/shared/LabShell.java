package io.levee.faults.shared;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;

/** Runs the functions of {@code lab.sh}. One shell stays up, so that a signal costs no fork. */
final class LabShell implements AutoCloseable {

  private final ChildProcess shell;
  private final String protocol;

  LabShell(String protocol) throws IOException {
    this.shell = Launcher.of(Lab.home().resolve(Lab.SCRIPT).toString(), "serve").start();
    this.protocol = protocol;
  }

  /** Does not wait for the stop: a thread can be blocked in a call to the server. */
  void suspend(Owner owner) throws IOException, InterruptedException {
    signal("STOP", owner);
  }

  void resume(Owner owner) throws IOException, InterruptedException {
    signal("CONT", owner);
  }

  private void signal(String signal, Owner owner) throws IOException, InterruptedException {
    if (!succeeds("kill -" + signal + " " + owner.child.process().handle().pid())) {
      owner.child.process().awaitExit(SharedPair.LIMIT); // only its end excuses that
    }
  }

  /** If the replies stop first, the server has executed a request that the host will repeat. */
  void cutOff(String host, boolean repliesFirst) throws IOException {
    run((repliesFirst ? "drop_replies " : "drop_requests ") + host);
    run((repliesFirst ? "drop_requests " : "drop_replies ") + host);
  }

  void reconnect(String host) throws IOException {
    run("reconnect " + host);
  }

  /** Makes the server drop the locks and open files of {@code host}. */
  void expire(String host) throws IOException {
    run(protocol + "_expire " + host);
  }

  void restartServer() throws IOException {
    run(protocol + "_stop");
    run(protocol + "_start");
  }

  private void run(String command) throws IOException {
    if (!succeeds(command)) {
      throw new IOException(command + " failed. See lab.log.");
    }
  }

  private boolean succeeds(String command) throws IOException {
    shell.sendLine(command);
    return "0".equals(shell.readLine());
  }

  @Override
  public void close() {
    shell.kill();
  }
}
