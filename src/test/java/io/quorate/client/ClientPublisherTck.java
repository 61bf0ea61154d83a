package io.quorate.client;

import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.testng.annotations.AfterMethod;
import org.testng.annotations.BeforeMethod;

/** The Reactive Streams TCK for publishers of a client with one fake member. */
public abstract class ClientPublisherTck<T> extends PublisherTck<T> {
  private final List<ScheduledExecutorService> repeaters = new CopyOnWriteArrayList<>();
  private FakeStore store = new FakeStore();
  private FakeGrpcMember member = new FakeGrpcMember(store);
  private Client client = Client.at(member.endpoint()).open();

  public ClientPublisherTck() {
    stop();
  }

  /** A new client for each rule. */
  @BeforeMethod
  public void start() {
    store = new FakeStore();
    member = new FakeGrpcMember(store);
    client = Client.at(member.endpoint()).open();
  }

  @AfterMethod(alwaysRun = true)
  public final void stop() {
    repeaters.forEach(ScheduledExecutorService::shutdownNow);
    repeaters.clear();
    client.close();
    member.close();
  }

  /** Runs {@code change} each millisecond, until the rule has ended. */
  protected void keepRunning(Runnable change) {
    ScheduledExecutorService repeater = Executors.newSingleThreadScheduledExecutor();
    repeaters.add(repeater);
    repeater.scheduleWithFixedDelay(change, 0, 1, TimeUnit.MILLISECONDS);
  }

  public FakeStore store() {
    return store;
  }

  FakeGrpcMember member() {
    return member;
  }

  public Client client() {
    return client;
  }

  /** A closed client, whose publishers fail before the first element. */
  public Client closed() {
    Client closed = Client.at(member.endpoint()).open();
    closed.close();
    return closed;
  }

  public abstract @Nullable Publisher<T> failed(Client closed);

  @Override
  public @Nullable Publisher<T> createFailedFlowPublisher() {
    return failed(closed());
  }
}
