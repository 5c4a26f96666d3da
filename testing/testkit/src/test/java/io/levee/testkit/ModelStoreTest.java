package io.levee.testkit;

import org.junit.jupiter.api.Tag;

/** The model keeps the contract that it is there to judge others by. */
@Tag("slow")
@Tag("harnesses")
class ModelStoreTest extends MessageStoreContract {

  @Override
  protected StoreFixture newFixture() {
    return new ModelFixture();
  }
}
