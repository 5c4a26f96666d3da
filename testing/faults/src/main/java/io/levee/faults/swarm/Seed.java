package io.levee.faults.swarm;

import io.levee.faults.swarm.Child.Reply;
import io.levee.faults.swarm.ChildPool.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** What the steps of one seed share: its store, its child JVMs and its oracle. */
final class Seed {

  /** An operation has failed that the rest of the seed depends on. */
  static final class Aborted extends Exception {
    private static final long serialVersionUID = 1L;

    Aborted(String message) {
      super(message);
    }
  }

  private final Settings settings;
  private final ChildPool pool;
  private final Tally tally;
  private final Findings findings = new Findings();
  private final Oracle oracle = new Oracle(findings);
  private final History history = new History();
  private final List<String> transcript = new ArrayList<>();
  private final List<Child> children = new ArrayList<>();
  private final Path root;
  private int directories;
  private String archive = "";

  /** All stores of the seed are created in {@code root}. */
  Seed(Settings settings, ChildPool pool, Tally tally, Path root) {
    this.settings = settings;
    this.pool = pool;
    this.tally = tally;
    this.root = root;
  }

  Settings settings() {
    return settings;
  }

  ChildPool pool() {
    return pool;
  }

  Findings findings() {
    return findings;
  }

  Oracle oracle() {
    return oracle;
  }

  History history() {
    return history;
  }

  /** Returns the description of the archive for a child, or an empty string. */
  String archive() {
    return archive;
  }

  /** Takes effect at the next start. */
  void setArchive(String description) {
    archive = description;
  }

  List<String> transcript() {
    return transcript;
  }

  void count(String group, Object what) {
    transcript.add("== " + group + ": " + what);
    tally.count(group, what);
  }

  /** Returns a path that does not exist yet. */
  Path newPath(String purpose) {
    return root.resolve(++directories + "-" + purpose);
  }

  /** Returns the store's own directory within the one that the front end is given. */
  Path store(Path home) {
    return settings.broker() ? home.resolve("store") : home;
  }

  Child take(boolean victim) throws IOException {
    return own(pool.take(Role.of(settings, victim)));
  }

  /** Makes sure that {@code child} ends with the seed, unless it is released. */
  Child own(Child child) {
    child.assign(transcript);
    children.add(child);
    return child;
  }

  void release(Child child, boolean victim) {
    children.remove(child);
    pool.release(Role.of(settings, victim), child);
  }

  void endChildren() {
    children.forEach(child -> child.process().close());
    children.clear();
  }

  /** Runs a command that leaves no store open. */
  Reply tool(Object... words) throws IOException, InterruptedException, TimeoutException, Aborted {
    Child child = take(false);
    Reply reply = child.call(words);
    release(child, false);
    if (reply.status() == Child.Status.DIED) {
      throw new Aborted(words[0] + " crashed");
    }
    return reply;
  }

  Reply repair(Path store, Path targetHome)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    Files.createDirectories(targetHome);
    return tool("repair", store, store(targetHome), settings.format());
  }

  /** Opens a store that must be sound, and returns its messages. */
  List<Seen> read(Path home) throws IOException, InterruptedException, TimeoutException, Aborted {
    Child child = take(false);
    require("opening " + home.getFileName(), child.call("open", home, settings.format(), false));
    List<Seen> content = require("reading " + home.getFileName(), child.call("read")).seen();
    require("closing " + home.getFileName(), child.call("close"));
    release(child, false);
    return content;
  }

  static Reply require(String operation, Reply reply) throws Aborted {
    if (!reply.isDone()) {
      throw new Aborted(operation + ": " + reply.text());
    }
    return reply;
  }
}
