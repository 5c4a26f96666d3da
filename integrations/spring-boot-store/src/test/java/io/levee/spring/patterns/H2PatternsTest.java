package io.levee.spring.patterns;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class H2PatternsTest extends PatternsContract {

  @Override
  Database createDatabase(Path files) {
    return new Database(
            "jdbc:h2:mem:patterns;DB_CLOSE_DELAY=-1;USER=sa",
            "select count(*) from system_range(1, 1000000000000) where rand() < 0")
        .withTables();
  }
}
