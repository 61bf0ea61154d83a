package io.quorate.server.rpc;

import static io.quorate.server.rpc.Rpc.Access.HANDLER;
import static io.quorate.server.rpc.Rpc.Access.LOGIN;
import static io.quorate.server.rpc.Rpc.Access.OPEN;
import static io.quorate.server.rpc.Rpc.Access.ROOT;
import static io.quorate.server.rpc.Rpc.Audit.ALWAYS;
import static io.quorate.server.rpc.Rpc.Audit.BY_REQUEST;
import static io.quorate.server.rpc.Rpc.Audit.READ;
import static io.quorate.server.rpc.Rpc.Caller.ADMIN;
import static io.quorate.server.rpc.Rpc.Caller.CLIENT;
import static io.quorate.server.rpc.Rpc.Cost.BY_RANGE;
import static io.quorate.server.rpc.Rpc.Cost.EXEMPT;
import static io.quorate.server.rpc.Rpc.Cost.LONG_RANGE;
import static io.quorate.server.rpc.Rpc.Cost.NEW_WATCH;
import static io.quorate.server.rpc.Rpc.Cost.SHORT_RANGE;
import static io.quorate.server.rpc.Rpc.Cost.WRITE;
import static io.quorate.server.rpc.Rpc.Keys.KEY;
import static io.quorate.server.rpc.Rpc.Keys.KEY_RANGE;
import static io.quorate.server.rpc.Rpc.Keys.NESTED_KEY;
import static io.quorate.server.rpc.Rpc.Keys.NESTED_RANGE;
import static io.quorate.server.rpc.Rpc.Keys.OPERATIONS;
import static io.quorate.server.rpc.Rpc.ServedBy.ANY;
import static io.quorate.server.rpc.Rpc.ServedBy.LEARNER;
import static io.quorate.server.rpc.Rpc.ServedBy.REPLICA;
import static io.quorate.server.rpc.Rpc.ServedBy.SURVIVOR;
import static io.quorate.server.rpc.Rpc.ServedBy.UNREADY;
import static io.quorate.server.rpc.Rpc.ServedBy.VOTER;

/**
 * The policy of each RPC. Interceptors look up a method's row when they wrap it, so a member that
 * has a method without a row does not start.
 */
public enum Rpc {
  /** Learners also serve a serializable range. */
  RANGE("etcdserverpb.KV/Range", HANDLER, REPLICA, CLIENT, BY_RANGE, READ, KEY_RANGE),
  RANGE_STREAM(
      "etcdserverpb.KV/RangeStream", HANDLER, REPLICA, CLIENT, LONG_RANGE, READ, KEY_RANGE),
  PUT("etcdserverpb.KV/Put", HANDLER, VOTER, CLIENT, WRITE, ALWAYS, KEY),
  DELETE_RANGE("etcdserverpb.KV/DeleteRange", HANDLER, VOTER, CLIENT, EXEMPT, ALWAYS, KEY_RANGE),
  /** The handler of a read replica refuses a transaction that writes. */
  TXN("etcdserverpb.KV/Txn", HANDLER, REPLICA, CLIENT, WRITE, BY_REQUEST, OPERATIONS),
  COMPACT("etcdserverpb.KV/Compact", ROOT, VOTER, CLIENT, EXEMPT, ALWAYS),
  WATCH("etcdserverpb.Watch/Watch", HANDLER, REPLICA, CLIENT, NEW_WATCH, READ, NESTED_RANGE),
  LEASE_GRANT("etcdserverpb.Lease/LeaseGrant", LOGIN, VOTER, CLIENT, EXEMPT, ALWAYS),
  LEASE_REVOKE("etcdserverpb.Lease/LeaseRevoke", LOGIN, VOTER, CLIENT, EXEMPT, ALWAYS),
  LEASE_KEEP_ALIVE("etcdserverpb.Lease/LeaseKeepAlive", HANDLER, VOTER, CLIENT, EXEMPT, READ),
  LEASE_TTL("etcdserverpb.Lease/LeaseTimeToLive", LOGIN, REPLICA, CLIENT, EXEMPT, READ),
  LEASE_LEASES("etcdserverpb.Lease/LeaseLeases", HANDLER, REPLICA, CLIENT, EXEMPT, READ),
  MEMBER_ADD("etcdserverpb.Cluster/MemberAdd", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  MEMBER_REMOVE("etcdserverpb.Cluster/MemberRemove", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  MEMBER_UPDATE("etcdserverpb.Cluster/MemberUpdate", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  MEMBER_LIST("etcdserverpb.Cluster/MemberList", LOGIN, REPLICA, ADMIN, EXEMPT, READ),
  MEMBER_PROMOTE("etcdserverpb.Cluster/MemberPromote", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  /** Listing the alarms needs only a login, and read replicas also serve it. */
  ALARM("etcdserverpb.Maintenance/Alarm", ROOT, VOTER, ADMIN, EXEMPT, BY_REQUEST),
  STATUS("etcdserverpb.Maintenance/Status", LOGIN, SURVIVOR, ADMIN, EXEMPT, READ),
  DEFRAGMENT("etcdserverpb.Maintenance/Defragment", ROOT, REPLICA, ADMIN, EXEMPT, ALWAYS),
  HASH("etcdserverpb.Maintenance/Hash", ROOT, REPLICA, ADMIN, EXEMPT, ALWAYS),
  HASH_KV("etcdserverpb.Maintenance/HashKV", ROOT, REPLICA, ADMIN, EXEMPT, ALWAYS),
  SNAPSHOT("etcdserverpb.Maintenance/Snapshot", ROOT, SURVIVOR, ADMIN, EXEMPT, ALWAYS),
  MOVE_LEADER("etcdserverpb.Maintenance/MoveLeader", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  DOWNGRADE("etcdserverpb.Maintenance/Downgrade", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  AUTHENTICATE("etcdserverpb.Auth/Authenticate", OPEN, REPLICA, CLIENT, EXEMPT, ALWAYS),
  AUTH_STATUS("etcdserverpb.Auth/AuthStatus", OPEN, VOTER, ADMIN, EXEMPT, READ),
  AUTH_ENABLE("etcdserverpb.Auth/AuthEnable", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  AUTH_DISABLE("etcdserverpb.Auth/AuthDisable", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_ADD("etcdserverpb.Auth/UserAdd", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_GET("etcdserverpb.Auth/UserGet", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_LIST("etcdserverpb.Auth/UserList", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_DELETE("etcdserverpb.Auth/UserDelete", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_PASSWORD("etcdserverpb.Auth/UserChangePassword", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_GRANT_ROLE("etcdserverpb.Auth/UserGrantRole", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  USER_REVOKE_ROLE("etcdserverpb.Auth/UserRevokeRole", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  ROLE_ADD("etcdserverpb.Auth/RoleAdd", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  ROLE_GET("etcdserverpb.Auth/RoleGet", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  ROLE_LIST("etcdserverpb.Auth/RoleList", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  ROLE_DELETE("etcdserverpb.Auth/RoleDelete", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  ROLE_GRANT("etcdserverpb.Auth/RoleGrantPermission", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  ROLE_REVOKE("etcdserverpb.Auth/RoleRevokePermission", HANDLER, VOTER, ADMIN, EXEMPT, ALWAYS),
  LOCK("v3lockpb.Lock/Lock", HANDLER, VOTER, CLIENT, EXEMPT, ALWAYS, KEY),
  UNLOCK("v3lockpb.Lock/Unlock", HANDLER, VOTER, CLIENT, EXEMPT, ALWAYS, KEY),
  CAMPAIGN("v3electionpb.Election/Campaign", HANDLER, VOTER, CLIENT, EXEMPT, ALWAYS, KEY),
  PROCLAIM("v3electionpb.Election/Proclaim", HANDLER, VOTER, CLIENT, EXEMPT, ALWAYS, NESTED_KEY),
  RESIGN("v3electionpb.Election/Resign", HANDLER, VOTER, CLIENT, EXEMPT, ALWAYS, NESTED_KEY),
  LEADER("v3electionpb.Election/Leader", HANDLER, VOTER, CLIENT, EXEMPT, READ, KEY),
  OBSERVE("v3electionpb.Election/Observe", HANDLER, VOTER, CLIENT, EXEMPT, READ, KEY),
  PROOF("quoratepb.Backup/Proof", ROOT, VOTER, ADMIN, EXEMPT, ALWAYS),
  GRANTED_TTLS("quoratepb.Backup/GrantedTtls", ROOT, VOTER, ADMIN, EXEMPT, READ),
  CHILDREN("quoratepb.Inspect/Children", HANDLER, REPLICA, ADMIN, SHORT_RANGE, READ, KEY),
  SEARCH("quoratepb.Inspect/Search", HANDLER, REPLICA, ADMIN, LONG_RANGE, READ, KEY),
  HISTORY("quoratepb.Inspect/History", HANDLER, REPLICA, ADMIN, SHORT_RANGE, READ, KEY),
  REVISION_AT("quoratepb.Inspect/RevisionAt", LOGIN, LEARNER, ADMIN, SHORT_RANGE, READ),
  PAST("quoratepb.Inspect/Past", HANDLER, REPLICA, ADMIN, LONG_RANGE, READ, KEY),
  DELETIONS("quoratepb.Inspect/Deletions", HANDLER, REPLICA, ADMIN, LONG_RANGE, READ, KEY),
  PURGE("quoratepb.Inspect/Purge", ROOT, LEARNER, ADMIN, EXEMPT, ALWAYS),
  ERASE("quoratepb.Inspect/Erase", ROOT, LEARNER, ADMIN, EXEMPT, ALWAYS),
  USAGE("quoratepb.Inspect/Usage", ROOT, REPLICA, ADMIN, EXEMPT, READ, KEY),
  TOP("quoratepb.Inspect/Top", ROOT, REPLICA, ADMIN, EXEMPT, READ),
  HEALTH_CHECK("grpc.health.v1.Health/Check", OPEN, UNREADY, ADMIN, EXEMPT, READ),
  HEALTH_LIST("grpc.health.v1.Health/List", OPEN, UNREADY, ADMIN, EXEMPT, READ),
  HEALTH_WATCH("grpc.health.v1.Health/Watch", OPEN, UNREADY, ADMIN, EXEMPT, READ),
  REFLECTION(reflection("v1"), OPEN, ANY, ADMIN, EXEMPT, READ),
  REFLECTION_ALPHA(reflection("v1alpha"), OPEN, ANY, ADMIN, EXEMPT, READ);

  /** The permission that a call needs while authentication is enabled. */
  public enum Access {
    OPEN,
    /** It depends on the request, so the handler or the state machine checks it. */
    HANDLER,
    LOGIN,
    ROOT
  }

  /** The members that serve a call. By default, they must have caught up and have a sound store. */
  public enum ServedBy {
    VOTER,
    /** Voters and read replicas. */
    REPLICA,
    /** Voters and all learners. */
    LEARNER,
    /** Voters and all learners, even a lone survivor that cannot catch up. */
    SURVIVOR,
    /** Voters and read replicas, in any state. */
    UNREADY,
    /** All members, in any state. */
    ANY
  }

  /**
   * Who makes a call. That of an administrator may be meant for this member, so it is never
   * redirected.
   */
  public enum Caller {
    CLIENT,
    ADMIN
  }

  /** The budget of admission control that a call uses. */
  public enum Cost {
    EXEMPT,
    /** That of single keys, of short ranges or of long ones, depending on the request. */
    BY_RANGE,
    SHORT_RANGE,
    LONG_RANGE,
    WRITE,
    NEW_WATCH
  }

  /** When the audit log records a call. */
  public enum Audit {
    ALWAYS,
    /** With {@code --audit-log-reads}, or if it is refused. */
    READ,
    /** Like a read if the request changes nothing. */
    BY_REQUEST
  }

  /** What the fields of a request begin with, for the statistics by prefix. */
  public enum Keys {
    NONE,
    KEY,
    KEY_RANGE,
    NESTED_KEY,
    NESTED_RANGE,
    OPERATIONS
  }

  public final String path;
  public final Access access;
  public final ServedBy servedBy;
  public final Caller caller;
  public final Cost cost;
  public final Audit audit;
  public final Keys keys;

  Rpc(String name, Access access, ServedBy by, Caller caller, Cost cost, Audit audit) {
    this(name, access, by, caller, cost, audit, Keys.NONE);
  }

  Rpc(String name, Access access, ServedBy by, Caller caller, Cost cost, Audit audit, Keys keys) {
    this.path = "/" + name;
    this.access = access;
    this.servedBy = by;
    this.caller = caller;
    this.cost = cost;
    this.audit = audit;
    this.keys = keys;
  }

  private static String reflection(String version) {
    return "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo";
  }

  /** Searches for the row of the method at {@code path}, and fails if there is none. */
  public static Rpc of(String path) {
    for (Rpc rpc : values()) {
      if (rpc.path.equals(path)) {
        return rpc;
      }
    }
    throw new IllegalStateException("the method " + path + " has no row in Rpc");
  }

  /** Whether it needs neither a cluster nor a sound store. */
  public boolean isServedInAnyState() {
    return servedBy == UNREADY || servedBy == ANY;
  }

  /** Whether it is a stream that clients open again when it ends. */
  public boolean isResumed() {
    return this == WATCH || this == LEASE_KEEP_ALIVE;
  }
}
