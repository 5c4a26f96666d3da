package io.levee.faults.clients;

import io.levee.faults.clients.oracle.History;
import io.levee.faults.clients.worker.Workers;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.faults.cluster.exactlyonce.journal.JournalTail;
import io.levee.system.TestCluster;

/** The processes and the journal of a run. Used by one thread. */
record Deployment(
    TestCluster brokers, Workers workers, Journal journal, JournalTail tail, History history) {

  /** Reads the new entries into the history. Throws if a process has ended by itself. */
  void refresh() {
    brokers.checkNotCrashed();
    workers.checkNotCrashed();
    tail.read().forEach(history::add);
  }

  /** Writes an entry of the campaign about a round. */
  void record(int round, Event event, String detail) {
    journal.write(History.CAMPAIGN, Integer.toString(round), event, detail);
  }
}
