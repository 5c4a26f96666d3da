package io.levee.activemq.lifecycle;

import io.levee.activemq.lifecycle.StartFacts.Contents;
import io.levee.activemq.transaction.InDoubt;
import io.levee.leveldb.engine.directory.BrokerLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Whether and how a broker's store starts. {@link #of} holds every rule, and reads and writes
 * nothing. The manual's page "Which store starts" lists the cases.
 *
 * @param reasons all reasons of a refusal, each with its way out
 */
record StartDecision(Action action, List<String> reasons) {

  enum Action {
    OPEN,
    CREATE,
    /** Creates the store from {@code copyFrom}, after setting an outdated one aside. */
    MIGRATE,
    /** A node without a store may copy that of its peers, but must not found an empty cluster. */
    JOIN,
    /** For the disk to return, or for the lock that brings it. */
    WAIT,
    REFUSE
  }

  /** The reasons on one line, numbered if there are several. */
  String refusal() {
    return IntStream.range(0, reasons.size())
        .mapToObj(i -> (reasons.size() > 1 ? "(" + (i + 1) + ") " : "") + reasons.get(i))
        .collect(Collectors.joining(" "));
  }

  static StartDecision of(StartFacts facts) {
    // 1. Faults of the settings, the mount and the archive.
    List<String> reasons = new ArrayList<>(facts.faults());
    checkSettings(facts.settings(), reasons);

    // 2. A directory that is meant for something else. A new store would hide the mistake.
    Optional<String> misplaced = misplaced(facts);
    misplaced.ifPresent(reasons::add);
    if (misplaced.isPresent() || facts.contents() == Contents.UNREADABLE) {
      facts.denial().ifPresent(reasons::add);
      return new StartDecision(Action.REFUSE, reasons);
    }

    // 3. A store whose messages are current somewhere else, or that is another broker's.
    checkOwnership(facts, reasons);

    // 4. The store that is there, or else a new one if none is expected.
    Action action;
    if (facts.contents() == Contents.STORE) {
      action = facts.source().replacesStore() ? Action.MIGRATE : Action.OPEN;
    } else if (awaitsDisk(facts)) {
      return new StartDecision(reasons.isEmpty() ? Action.WAIT : Action.REFUSE, reasons);
    } else {
      action = withoutStore(facts, reasons);
    }
    facts.denial().ifPresent(reasons::add);

    // 5. A migration that would be incomplete, or would deliver messages a second time.
    if (action != Action.OPEN && !facts.settings().wipes()) {
      reasons.addAll(facts.source().faults());
    }
    return new StartDecision(reasons.isEmpty() ? action : Action.REFUSE, reasons);
  }

  private static void checkSettings(StartSettings settings, List<String> reasons) {
    if (settings.retireCopyFrom().orElse(false) && settings.copyFrom().isEmpty()) {
      reasons.add(
          "retireCopyFrom is set without copyFrom. If the old store is already retired, remove"
              + " retireCopyFrom. Otherwise set copyFrom.");
    } else if (settings.retireCopyFrom().orElse(false) && settings.wipes()) {
      reasons.add(
          "retireCopyFrom cannot be used with deleteAllMessagesOnStartup, which discards the copy."
              + " Remove one of them.");
    }
    if (!settings.replicated()) {
      return;
    }
    String notHere = " cannot be used with replication. ";
    if (!settings.waitForLock()) {
      reasons.add(
          "useLock=false" + notHere + "Only the leader may run its broker. Remove the setting.");
    }
    if (settings.foreignLocker()) {
      reasons.add(
          "A custom locker"
              + notHere
              + "The Raft leadership is the broker's lock. Remove the locker.");
    }
    if (settings.wipes()) {
      reasons.add(
          "deleteAllMessagesOnStartup"
              + notHere
              + "Every failover would delete the cluster's messages. Remove the setting, and purge"
              + " the destinations on the leader.");
    }
    if (settings.copyFrom().isPresent()) {
      reasons.add(
          "copyFrom"
              + notHere
              + "Migrate on one broker without nodeId and peers. Then remove copyFrom and add them;"
              + " the other nodes copy that store.");
    }
    if (settings.inDoubt() != InDoubt.KEEP) {
      reasons.add(
          "inDoubtAtStart other than keep"
              + notHere
              + "Every failover would force the outcome of running XA transactions. Remove the"
              + " setting, and end abandoned branches over JMX.");
    }
  }

  private static Optional<String> misplaced(StartFacts facts) {
    String text =
        switch (facts.contents()) {
          case BACKUP ->
              "%1$s is a backup or an archive. Run 'levee restore %1$s NEWDIR/store', and set"
                  + " directory to NEWDIR.";
          case KAHADB ->
              "%s holds KahaDB's files, and Levee would start there without their messages. Set"
                  + " directory to a new directory, and copyFrom to the KahaDB or mKahaDB adapter."
                  + " See 'Migrate from KahaDB' in start.md, or for Spring Boot in spring-boot.md.";
          case BARE_STORE ->
              "%s is itself a store, but a broker keeps its store in the subdirectory 'store'. Set"
                  + " directory to the parent of 'store', or move this store to NEW/store and set"
                  + " directory to NEW.";
          case SERVICE ->
              "%s holds the jobs of a Spring service. Give the broker another directory.";
          case NODE ->
              "The directory %s belongs to a node of a cluster, but nodeId and peers are not set."
                  + " Set them, or run 'levee cluster detach' to make it a single store.";
          case PARTIAL_MIGRATION ->
              "%s holds an incomplete migration, and cannot start a cluster. Finish the migration"
                  + " with copyFrom, and without nodeId and peers.";
          case STORE, NOTHING, VANISHED, UNREADABLE -> "";
        };
    return text.isEmpty() ? Optional.empty() : Optional.of(text.formatted(facts.settings().home()));
  }

  private static void checkOwnership(StartFacts facts, List<String> reasons) {
    StartSettings settings = facts.settings();
    Path store = settings.storeDirectory();
    if (facts.rolledBackTo().isPresent() && !facts.source().replacesStore()) {
      reasons.add(rolledBack(store, facts.rolledBackTo().get()));
    }
    if (!settings.wipes()) {
      facts.records().outdated().ifPresent(reasons::add);
    }
    String owner = facts.lastBroker();
    if (owner.isEmpty() || settings.brokerName().isEmpty() || owner.equals(settings.brokerName())) {
      return;
    }
    if (settings.otherBroker() == OtherBroker.REFUSE) {
      reasons.add(
          ("The store in %s belongs to broker '%s', not to '%s'. Correct the directory or the"
                  + " broker name, or set otherBroker to adopt (in Spring Boot,"
                  + " levee.other-broker=adopt).")
              .formatted(settings.home(), owner, settings.brokerName()));
    }
    // A standby or a renamed broker has no other store, and so may take this one over.
    facts
        .records()
        .otherStore()
        .ifPresent(own ->
            reasons.add(
                ("The store in %s belongs to broker '%s', and %s. Correct the directory. To leave"
                        + " the former store deliberately, %s.")
                    .formatted(store, owner, own, facts.records().howToForget())));
  }

  static String rolledBack(Path store, String kahaDb) {
    return ("The store in %s was rolled back to the KahaDB in %s, and would deliver its messages"
            + " again. To migrate again, put that KahaDB into copyFrom. If no broker has used it,"
            + " you can instead move it away and delete the file %s.")
        .formatted(store, kahaDb, store.resolveSibling(BrokerLayout.ROLLED_BACK_FILE));
  }

  /** A standby that locks elsewhere may get its disk only together with the lock. */
  private static boolean awaitsDisk(StartFacts facts) {
    return !facts.locked()
        && (facts.contents() == Contents.VANISHED || facts.settings().foreignLocker());
  }

  private static Action withoutStore(StartFacts facts, List<String> reasons) {
    StartSettings settings = facts.settings();
    List<String> evidence = new ArrayList<>();
    if (!facts.createRequested() && !settings.createIfMissing().orElse(settings.wipes())) {
      facts.records().lostMount().ifPresent(evidence::add);
      // After going back to it, the source has the messages.
      if (evidence.isEmpty() && !facts.source().usable()) {
        facts.records().earlierStore().ifPresent(evidence::add);
      }
      if (settings.createIfMissing().isPresent()) {
        evidence.add("createIfMissing is false");
      }
    }
    // createIfMissing=true may have been forgotten in the configuration; the file cannot.
    if (!facts.createRequested() && !settings.wipes()) {
      facts
          .source()
          .retired()
          .ifPresent(name -> evidence.add(name + " in copyFrom was retired by a migration"));
    }
    if (evidence.isEmpty()) {
      return facts.source().usable() && !settings.wipes() ? Action.MIGRATE : Action.CREATE;
    }
    if (!settings.replicated()) {
      reasons.add(
          ("There is no store in %s, but %s. Check the directory, and that its disk is mounted, or"
                  + " restore the store. To begin with a new store deliberately, create the empty"
                  + " file %s and start again.")
              .formatted(
                  settings.storeDirectory(),
                  String.join(", and ", evidence),
                  settings.createRequest()));
    }
    return Action.JOIN;
  }
}
