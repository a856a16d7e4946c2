// The records of __cluster_metadata that describe the controller quorum (KIP-853, KIP-919). Only
// real Kafka writes them; `decode` reads them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "protocol/base/uuid.h"
#include "protocol/codec.h"
#include "protocol/field.h"

namespace fencepost::protocol {

struct RegisterControllerRecord {
  static constexpr MessageInfo info{"RegisterControllerRecord", MessageKind::data, 27, only(0),
                                    since(0)};

  struct ControllerEndpoint {
    static constexpr std::string_view type_name = "ControllerEndpoint";

    std::string name;
    std::string host;
    std::uint16_t port = 0;
    std::int16_t security_protocol = 0;
    UnknownTaggedFields unknown_tagged_fields;

    bool operator==(const ControllerEndpoint&) const = default;
    template <class T = ControllerEndpoint, template <class...> class List = std::tuple>
    static constexpr auto fields() {
      return List{
          field("name", &T::name, since(0)),
          field("host", &T::host, since(0)),
          field("port", &T::port, since(0)),
          field("securityProtocol", &T::security_protocol, since(0)),
      };
    }
  };

  struct ControllerFeature {
    static constexpr std::string_view type_name = "ControllerFeature";

    std::string name;
    std::int16_t min_supported_version = 0;
    std::int16_t max_supported_version = 0;
    UnknownTaggedFields unknown_tagged_fields;

    bool operator==(const ControllerFeature&) const = default;
    template <class T = ControllerFeature, template <class...> class List = std::tuple>
    static constexpr auto fields() {
      return List{
          field("name", &T::name, since(0)),
          field("minSupportedVersion", &T::min_supported_version, since(0)),
          field("maxSupportedVersion", &T::max_supported_version, since(0)),
      };
    }
  };

  std::int32_t controller_id = 0;
  Uuid incarnation_id;
  bool zk_migration_ready = false;
  std::vector<ControllerEndpoint> end_points;
  std::vector<ControllerFeature> features;
  UnknownTaggedFields unknown_tagged_fields;

  bool operator==(const RegisterControllerRecord&) const = default;
  template <class T = RegisterControllerRecord, template <class...> class List = std::tuple>
  static constexpr auto fields() {
    return List{
        field("controllerId", &T::controller_id, since(0)),
        field("incarnationId", &T::incarnation_id, since(0)),
        field("zkMigrationReady", &T::zk_migration_ready, since(0)),
        field("endPoints", &T::end_points, since(0)),
        field("features", &T::features, since(0)),
    };
  }
};

struct UnregisterControllerRecord {
  static constexpr MessageInfo info{"UnregisterControllerRecord", MessageKind::data, 29, only(0),
                                    since(0)};

  std::int32_t controller_id = 0;
  UnknownTaggedFields unknown_tagged_fields;

  bool operator==(const UnregisterControllerRecord&) const = default;
  template <class T = UnregisterControllerRecord, template <class...> class List = std::tuple>
  static constexpr auto fields() {
    return List{field("controllerId", &T::controller_id, since(0))};
  }
};

struct KRaftVersionRecord {
  static constexpr MessageInfo info{"KRaftVersionRecord", MessageKind::data, -1, only(0), since(0)};
  static constexpr std::int16_t control_type = 5;

  std::int16_t version = 0;
  std::int16_t kraft_version = 0;
  UnknownTaggedFields unknown_tagged_fields;

  bool operator==(const KRaftVersionRecord&) const = default;
  template <class T = KRaftVersionRecord, template <class...> class List = std::tuple>
  static constexpr auto fields() {
    return List{
        field("version", &T::version, since(0)),
        field("kRaftVersion", &T::kraft_version, since(0)),
    };
  }
};

struct VotersRecord {
  static constexpr MessageInfo info{"VotersRecord", MessageKind::data, -1, only(0), since(0)};
  static constexpr std::int16_t control_type = 6;

  struct Endpoint {
    static constexpr std::string_view type_name = "Endpoint";

    std::string name;
    std::string host;
    std::uint16_t port = 0;
    UnknownTaggedFields unknown_tagged_fields;

    bool operator==(const Endpoint&) const = default;
    template <class T = Endpoint, template <class...> class List = std::tuple>
    static constexpr auto fields() {
      return List{
          field("name", &T::name, since(0)),
          field("host", &T::host, since(0)),
          field("port", &T::port, since(0)),
      };
    }
  };

  struct KRaftVersionFeature {
    static constexpr std::string_view type_name = "KRaftVersionFeature";

    std::int16_t min_supported_version = 0;
    std::int16_t max_supported_version = 0;
    UnknownTaggedFields unknown_tagged_fields;

    bool operator==(const KRaftVersionFeature&) const = default;
    template <class T = KRaftVersionFeature, template <class...> class List = std::tuple>
    static constexpr auto fields() {
      return List{
          field("minSupportedVersion", &T::min_supported_version, since(0)),
          field("maxSupportedVersion", &T::max_supported_version, since(0)),
      };
    }
  };

  struct Voter {
    static constexpr std::string_view type_name = "Voter";

    std::int32_t voter_id = 0;
    Uuid voter_directory_id;
    std::vector<Endpoint> endpoints;
    KRaftVersionFeature kraft_version_feature;
    UnknownTaggedFields unknown_tagged_fields;

    bool operator==(const Voter&) const = default;
    template <class T = Voter, template <class...> class List = std::tuple>
    static constexpr auto fields() {
      return List{
          field("voterId", &T::voter_id, since(0)),
          field("voterDirectoryId", &T::voter_directory_id, since(0)),
          field("endpoints", &T::endpoints, since(0)),
          field("kRaftVersionFeature", &T::kraft_version_feature, since(0)),
      };
    }
  };

  std::int16_t version = 0;
  std::vector<Voter> voters;
  UnknownTaggedFields unknown_tagged_fields;

  bool operator==(const VotersRecord&) const = default;
  template <class T = VotersRecord, template <class...> class List = std::tuple>
  static constexpr auto fields() {
    return List{
        field("version", &T::version, since(0)),
        field("voters", &T::voters, since(0)),
    };
  }
};

}  // namespace fencepost::protocol
