package org.springframework.samples.clinic;

import io.levee.spring.store.QueueListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A listener in a package like that of Spring's PetClinic. */
public final class Visits {
  public final List<Long> received = new CopyOnWriteArrayList<>();

  @QueueListener("visits")
  void visit(long id) {
    received.add(id);
  }
}
