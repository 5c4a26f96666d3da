package io.levee.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.EntityManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;

/** A JPA slice has no store, and uses Spring Boot's usual transaction manager. */
@Tag("slow")
@DataJpaTest
class StockTest {
  @Test
  void takingReducesTheQuantity(@Autowired EntityManager entities) {
    entities.find(Stock.class, 1L).take(3);

    assertThat(
            entities.createQuery("select quantity from Stock where product = 1").getSingleResult())
        .isEqualTo(997L);
  }
}
