package io.levee.narayana;

import io.levee.dtx.XaResourceManager;
import io.levee.dtx.narayana.NarayanaRecovery;
import io.levee.store.MessageStore;

/** A store, with the name under which it is enlisted and recovered. */
record RegisteredStore(
    String name, MessageStore store, XaResourceManager manager, NarayanaRecovery recovery) {}
