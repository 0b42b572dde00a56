# The rest of a Rails application around the files of docs/applications/rails.md. It serves on a free port, and prints its URL.
require "logger"
require "rails"
require "active_record/railtie"
require "active_job/railtie"
require "action_controller/railtie"
require "active_storage/engine"
require "webrick"

ENV["DATABASE_URL"] = "sqlite3:rails.sqlite3"

class Application < Rails::Application
  config.load_defaults Rails::VERSION::STRING.to_f
  config.root = Dir.pwd
  config.eager_load = false
  config.cache_classes = true
  config.secret_key_base = "test"
  config.logger = Logger.new($stderr)
  config.log_level = :error
  config.active_job.queue_adapter = :inline
  config.active_storage.service = :backpack
  routes.append { resources :users }
end
Rails.application.initialize!

class ApplicationRecord < ActiveRecord::Base
  self.abstract_class = true
end

class UsersController < ActionController::Base
  helper ThumbnailsHelper
  before_action { @user = User.find(params[:id]) }

  def edit; end

  def update
    @user.update!(params.require(:user).permit(:avatar))
    redirect_to edit_user_path(@user)
  end

  # Returns the bytes that Rails has downloaded and verified.
  def show
    @user.avatar.open { |file| send_data file.read }
  end
end

ActiveRecord::Migration.verbose = false
require Dir[ActiveStorage::Engine.root.join("db/migrate/*_create_active_storage_tables.rb")].first
CreateActiveStorageTables.migrate(:up)
ActiveRecord::Schema.define { create_table :users }

# An upload through Rails, and its deletion.
user = User.create!
user.avatar.attach(io: File.open("cat.jpg"), filename: "cat.jpg")
blob = user.avatar.blob
raise "The download differs" unless blob.download == File.binread("cat.jpg")
user.avatar.purge
raise "The object was not deleted" if blob.service.exist?(blob.key)

FileUtils.mkdir_p(["public", "app/views/layouts"])
File.write("app/views/layouts/users.html.erb", '<head><%= csrf_meta_tags %><script src="/activestorage.js"></script></head><%= yield %>')
# From npm, because the copy in Debian's gem fails with "babelHelpers is not defined".
FileUtils.cp("node_modules/@rails/activestorage/app/assets/javascripts/activestorage.js", "public")
$stdout.sync = true
Rack::Handler::WEBrick.run(Rails.application, Host: "127.0.0.1", Port: 0, AccessLog: []) do |server|
  puts "Serving http://127.0.0.1:#{server.config[:Port]}"
end
