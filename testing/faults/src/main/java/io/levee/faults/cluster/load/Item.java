package io.levee.faults.cluster.load;

/**
 * A message, as the oracle knows it.
 *
 * @param route the consumer that must receive it
 * @param producer its sender
 * @param sequence increases with each send of the producer
 */
record Item(Route route, String producer, long sequence) {

  @Override
  public String toString() {
    return route + "/" + producer + "#" + sequence;
  }
}
