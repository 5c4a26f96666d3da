package io.levee.narayana.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LocationTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jdbc:postgresql://a:1,b:2/shop?user=u&password=s@cret | jdbc:postgresql://a:1,b:2/shop",
        "jdbc:mysql://u:secret@a/shop | jdbc:mysql://a/shop",
        "jdbc:oracle:thin:u/secret@a:1521/shop | jdbc:oracle:thin:a:1521/shop",
        "jdbc:sqlserver://a:1433;password={se;cret} | jdbc:sqlserver://a:1433",
        "jdbc:db2://a:1/shop:password=secret; | jdbc:db2://a:1/shop:"
      })
  void theAddressHasNoCredentials(String url, String address) {
    assertThat(Location.addressOf(url)).isEqualTo(address);
  }

  @Test
  void anyTextSurvivesTheLog() {
    Location location = new Location("a b\n%ü", "jdbc:h2:./my shop", "", "", 17);

    assertThat(Location.parse(location.prefix() + 17)).contains(location);
    assertThat(Location.parse("42.7.13")).isEmpty();
  }
}
