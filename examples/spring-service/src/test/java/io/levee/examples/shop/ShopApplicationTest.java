package io.levee.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.test.context.SpringBootTest.WebEnvironment.RANDOM_PORT;

import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.TestPropertySource;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/** Spring keeps both contexts open. Each has its own store and its own database. */
@Tag("slow")
@SpringBootTest(webEnvironment = RANDOM_PORT, properties = "server.address=127.0.0.1")
class ShopApplicationTest {
  @LocalServerPort int port;
  @Autowired JdbcTemplate jdbc;

  private static List<Long> booked(JdbcTemplate jdbc) {
    return jdbc.queryForList("select order_id from bookings", Long.class);
  }

  private void post(String order) {
    RestClient.create("http://127.0.0.1:" + port)
        .post()
        .uri("/orders")
        .contentType(MediaType.APPLICATION_JSON)
        .body(order)
        .retrieve()
        .toBodilessEntity();
  }

  @Test
  void anOrderIsBookedOnce() {
    String order = "{\"id\": 1, \"product\": 1, \"quantity\": 3}";
    post(order);
    assertThatThrownBy(() -> post(order)).isInstanceOf(HttpClientErrorException.Conflict.class);

    await().untilAsserted(() -> assertThat(booked(jdbc)).containsExactly(1L));
    assertThat(jdbc.queryForObject("select quantity from stock where product = 1", Long.class))
        .isEqualTo(997);
  }

  @Nested
  @TestPropertySource(
      properties = {
        "spring.main.lazy-initialization=true",
        "spring.flyway.user=shop",
        "spring.jpa.hibernate.ddl-auto=none"
      })
  class SecondContext {
    @Test
    void consumesItsOwnJobs(@Autowired OrderService ownOrders, @Autowired JdbcTemplate ownJdbc) {
      ownOrders.place(2, 1, 5);

      await().untilAsserted(() -> assertThat(booked(ownJdbc)).containsExactly(2L));
    }
  }
}
