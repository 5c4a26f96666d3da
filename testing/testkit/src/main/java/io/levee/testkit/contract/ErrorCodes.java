package io.levee.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.EngineException;
import io.levee.store.StoreException;
import java.util.function.Consumer;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions on the code of the exception that a store or an engine throws. */
public final class ErrorCodes {

  private ErrorCodes() {}

  public static AbstractThrowableAssert<?, ?> assertCode(
      StoreException.Code code, ThrowingCallable call) {
    return assertThatThrownBy(call).satisfies(hasCode(code));
  }

  public static AbstractThrowableAssert<?, ?> assertCode(
      EngineException.Code code, ThrowingCallable call) {
    return assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            EngineException.class, e -> assertThat(e.code()).as("%s", e).isEqualTo(code));
  }

  public static Consumer<Throwable> hasCode(StoreException.Code code) {
    return thrown ->
        assertThat(thrown)
            .isInstanceOfSatisfying(
                StoreException.class, e -> assertThat(e.code()).as("%s", e).isEqualTo(code));
  }
}
