package io.levee.faults.cluster.exactlyonce.worker;

import io.levee.faults.cluster.exactlyonce.journal.Journal;
import io.levee.narayana.Narayana;
import javax.sql.XADataSource;

/** What the sessions of one worker share. */
record Application(
    Narayana narayana,
    Demarcation demarcation,
    XADataSource database,
    TimeoutRequests timeouts,
    Journal journal) {}
