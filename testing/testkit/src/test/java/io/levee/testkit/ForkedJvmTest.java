package io.levee.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class ForkedJvmTest {

  @Test
  void findsALineThatIsPrintedWhileAThreadDies() throws IOException {
    try (ForkedJvm jvm = ForkedJvm.start(Program.class)) {
      assertThat(jvm.awaitLine("outcome: ")).isEqualTo("done");
      assertThat(jvm.readAll()).contains("Exception in thread \"main\" outcome: done");
    }
  }

  static final class Program {
    public static void main(String[] args) {
      RuntimeException failure =
          new IllegalStateException() {
            private static final long serialVersionUID = 1L;

            @Override
            public void printStackTrace(PrintStream errors) {
              System.out.println("outcome: done");
              super.printStackTrace(errors);
            }
          };
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }
  }
}
